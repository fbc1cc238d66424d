internal import MetricsModel
internal import PromQL

/// Fields and methods of values, such as `.Labels` and `.Year`.
enum TemplateFields {
    /// The budget cost of looking up a field, in bytes, in addition to the size of its name.
    static let costOfLookup = 16

    /// - Parameter arguments: The arguments of the call, if the field is a method.
    static func field(
        _ name: String,
        of value: TemplateValue,
        _ arguments: [TemplateValue],
        _ context: TemplateContext,
        _ budget: TemplateBudget
    ) throws(TemplateFault) -> TemplateValue {
        switch value {
        case .labels(let labels) where arguments.isEmpty: return .text(labels[name] ?? "")
        case .arguments(let values) where arguments.isEmpty: return values[name]
        case .labels, .arguments: throw .failed("\(name) is not a method but has arguments")
        // Reject non-ASCII names early: no field has one, and comparing such strings can be slow.
        case _ where !name.utf8.allSatisfy(UTF8.isASCII): break
        case .time(let time):
            if let result = try TimeFields.field(name, of: time, arguments, budget) {
                return result
            }
        case .duration(let duration):
            let seconds = Double(duration) / 1e9
            switch name {
            case "Hours": return .float(seconds / 3600)
            case "Minutes": return .float(seconds / 60)
            case "Seconds": return .float(seconds)
            case "Milliseconds": return .integer(Int(duration / 1_000_000))
            case "String": return .text(value.shown)
            default: break
            }
        default:
            if let result = self.value(name, of: value, context) {
                guard arguments.isEmpty else {
                    throw .failed("\(name) is not a method but has arguments")
                }
                return result
            }
        }
        throw .failed("can't evaluate field \(name) in type \(value.typeName)")
    }

    private static func value(
        _ name: String,
        of value: TemplateValue,
        _ context: TemplateContext
    ) -> TemplateValue? {
        switch (value, name) {
        case (.data, "Labels"): .labels(context.labels)
        case (.data, "ExternalLabels"): .labels(context.externalLabels)
        case (.data, "ExternalURL"): .text(context.externalURL)
        case (.data, "Value"): TemplateValue(context.value)
        case (.sample(let sample), "Labels"): .labels(sample.labels)
        case (.sample(let sample), "Value"): TemplateValue(sample.value)
        case (.histogram(let histogram), "Count"): .float(histogram.count)
        case (.histogram(let histogram), "Sum"): .float(histogram.sum)
        default: nil
        }
    }
}

/// The methods of Go's `time.Time` that alert templates can use.
enum TimeFields {
    static func field(
        _ name: String,
        of time: Int64,
        _ arguments: [TemplateValue],
        _ budget: TemplateBudget
    ) throws(TemplateFault) -> TemplateValue? {
        switch (name, arguments.first) {
        case ("Format", .text(let layout)?):
            try budget.spend(onTextOf: TimeLayout.costOfByte * layout.utf8.count)
            return .text(TimeLayout.text(time, layout))
        case ("Add", .duration(let nanoseconds)?):
            return .time(time.addingReportingOverflow(nanoseconds / 1_000_000).partialValue)
        case (_, nil): break
        default: return nil
        }
        let date = CalendarDate(seconds: time.flooredSeconds)
        return switch name {
        case "Year": .integer(Int(date.year))
        case "Month": .text(TimeLayout.months[Int(date.month) - 1])
        case "Day": .integer(Int(date.day))
        case "YearDay": .integer(Int(date.dayOfYear))
        case "Weekday": .text(TimeLayout.weekdays[Int(date.dayOfWeek)])
        case "Hour": .integer(Int(date.hour))
        case "Minute": .integer(Int(date.minute))
        case "Second": .integer(Int(date.second))
        case "Unix": .integer(Int(time.flooredSeconds))
        case "UnixMilli": .integer(Int(time))
        case "UTC": .time(time)
        case "String": .text(TimeLayout.standardText(time))
        default: nil
        }
    }
}
