internal import MetricsModel
internal import PromQL

/// One call of a function, with the right number of arguments.
struct TemplateCall {
    /// The budget cost of sorting one element, in bytes, in addition to the size of its key.
    static let costOfSorting = 32

    let function: TemplateFunction
    let arguments: [TemplateValue]
    let context: TemplateContext
    let budget: TemplateBudget

    func result() throws(TemplateFault) -> TemplateValue {
        try spendOnArguments()
        let result = try compute()
        if case .text(let text) = result { try budget.spend(onTextOf: text.utf8.count) }
        return result
    }

    /// Charges the budget for the bytes that the function reads.
    ///
    /// This also covers the output of most functions, which write at most a few times as many bytes as they read. The
    /// functions that can do more work charge for that work themselves: `printf`, `sortByLabel`, and the functions that
    /// use a ``TemplatePattern``.
    private func spendOnArguments() throws(TemplateFault) {
        switch function {
        case .args, .len, .not: break
        case .print, .println, .html, .js, .urlquery:
            try budget.spend(onTextOf: arguments.reduce(0) { $0 + $1.size })
        case .eq:
            // `eq` compares the first argument with each of the others. A comparison is charged the size of its smaller
            // operand.
            for argument in arguments.dropFirst() {
                try budget.spend(bytes: min(argument.size, arguments[0].size))
            }
        default:
            for case .text(let text) in arguments { try budget.spend(onTextOf: text.utf8.count) }
        }
    }

    private func compute() throws(TemplateFault) -> TemplateValue {
        switch function {
        case .and, .or, .call: throw fault("\(function.rawValue) needs functions")
        case .not: return .bool(!arguments[0].isTrue)
        case .eq, .ne, .lt, .le, .gt, .ge: return .bool(try compare())
        case .len: return .integer(try length())
        case .index: return try index()
        case .slice: return try slice()
        case .print, .html, .js, .urlquery: return .text(printed())
        case .println: return .text(arguments.map(\.shown).joined(separator: " ") + "\n")
        case .printf:
            return .text(try FormattedText.text(text(0), Array(arguments.dropFirst()), budget))
        case .args: return .arguments(try TemplateArguments(arguments))
        case .safeHtml: return .text(try text(0))
        case .query, .first, .label, .value, .strvalue, .sortByLabel: return try samples()
        case .humanize, .humanize1024, .humanizeDuration, .humanizePercentage, .humanizeTimestamp,
            .toTime, .toDuration, .now, .parseDuration:
            return try number()
        default: return try edited()
        }
    }

    // MARK: Arguments

    func fault(_ reason: String) -> TemplateFault { .calling(function.rawValue, reason) }

    private func mismatch(_ wanted: String, _ value: TemplateValue) -> TemplateFault {
        if case .null = value { return .failed("cannot assign nil to \(wanted)") }
        return .failed("wrong type for value; expected \(wanted); got \(value.typeName)")
    }

    func text(_ index: Int) throws(TemplateFault) -> String {
        guard case .text(let text) = arguments[index] else {
            throw mismatch("string", arguments[index])
        }
        return text
    }

    /// The first argument as a float; it may be a number or a numeric string.
    private func float() throws(TemplateFault) -> Double {
        switch arguments[0] {
        case .float(let value): return value
        case .integer(let value): return Double(value)
        case .text(let text):
            guard let value = NumberSyntax.float(text) else {
                throw fault("strconv.ParseFloat: parsing \(QuotedText.quote(text)): invalid syntax")
            }
            guard value.isFinite || !text.contains(where: \.isNumber) else {
                throw fault(
                    "strconv.ParseFloat: parsing \(QuotedText.quote(text)): value out of range"
                )
            }
            return value
        default: throw fault("can't convert \(arguments[0].typeName) to float")
        }
    }

    // MARK: Numbers and times

    private func number() throws(TemplateFault) -> TemplateValue {
        if function == .now { return .float(Double(context.time) / 1000) }
        if function == .parseDuration { return .float(try duration(text(0))) }
        let value = try float()
        switch function {
        case .humanize: return .text(HumanNumber.decimal(value))
        case .humanize1024: return .text(HumanNumber.binary(value))
        case .humanizeDuration: return .text(DurationForm.humanized(value))
        case .humanizePercentage: return .text(FloatFormat.significant(value * 100) + "%")
        case .toDuration:
            return .duration(Int64(exactly: (value * 1e9).rounded(.towardZero)) ?? .min)
        case .humanizeTimestamp where !value.isFinite:
            return .text(FloatFormat.significant(value))
        default:
            guard value.isFinite else { throw fault("value is NaN or Inf") }
            guard let nanoseconds = Int64(exactly: (value * 1e9).rounded(.towardZero)) else {
                throw fault(
                    "\(FloatText.general(value)) cannot be represented as a nanoseconds timestamp "
                        + "since it overflows int64"
                )
            }
            let time = TemplateValue.time(nanoseconds / 1_000_000)
            return function == .toTime ? time : .text(time.shown)
        }
    }

    /// Parses a duration such as `-1h30m` into seconds.
    private func duration(_ text: String) throws(TemplateFault) -> Double {
        guard text.utf8.count <= TemplateLexer.maximumWordSize else {
            throw fault("not a valid duration string: \(QuotedText.quote(text))")
        }
        let isNegative = text.hasPrefix("-")
        let magnitude = isNegative ? String(text.dropFirst()) : text
        do throws(RuleDurationError) {
            let seconds = Double(try RuleDuration.milliseconds(magnitude)) / 1000
            return isNegative ? -seconds : seconds
        } catch {
            throw fault(error.reason)
        }
    }

    // MARK: Comparison

    private func compare() throws(TemplateFault) -> Bool {
        let left = arguments[0]
        if function == .eq {
            guard arguments.count > 1 else { throw fault("missing argument for comparison") }
            for right in arguments.dropFirst() where try isEqual(left, right) { return true }
            return false
        }
        let isEqual = try isEqual(left, arguments[1])
        if function == .ne { return !isEqual }
        let isLess = try isLess(left, arguments[1])
        return switch function {
        case .lt: isLess
        case .le: isLess || isEqual
        case .gt: !isLess && !isEqual
        default: !isLess
        }
    }

    private func isEqual(
        _ left: TemplateValue,
        _ right: TemplateValue
    ) throws(TemplateFault) -> Bool {
        switch (left, right) {
        case (.bool(let left), .bool(let right)): return left == right
        case (.integer(let left), .integer(let right)): return left == right
        case (.float(let left), .float(let right)): return left == right
        case (.text(let left), .text(let right)): return ByteString(left) == ByteString(right)
        case (.duration(let left), .duration(let right)): return left == right
        case (.null, .null): return true
        default: throw incompatible(left, right)
        }
    }

    private func isLess(
        _ left: TemplateValue,
        _ right: TemplateValue
    ) throws(TemplateFault) -> Bool {
        switch (left, right) {
        case (.integer(let left), .integer(let right)): return left < right
        case (.float(let left), .float(let right)): return left < right
        case (.text(let left), .text(let right)): return ByteString(left) < ByteString(right)
        case (.duration(let left), .duration(let right)): return left < right
        case (.bool, .bool): throw fault("invalid type for comparison")
        default: throw incompatible(left, right)
        }
    }

    private func incompatible(_ left: TemplateValue, _ right: TemplateValue) -> TemplateFault {
        fault("incompatible types for comparison: \(left.typeName) and \(right.typeName)")
    }

    // MARK: Lists and texts

    private func length() throws(TemplateFault) -> Int {
        switch arguments[0] {
        case .text(let text): return text.utf8.count
        case .labels(let labels): return labels.count
        case .arguments(let arguments): return arguments.count
        case .samples(let list): return list.elements.count
        default: throw fault("len of type \(arguments[0].typeName)")
        }
    }

    private func index() throws(TemplateFault) -> TemplateValue {
        var value = arguments[0]
        for key in arguments.dropFirst() {
            switch (value, key) {
            case (.labels(let labels), .text(let name)): value = .text(labels[name] ?? "")
            case (.arguments(let arguments), .text(let name)): value = arguments[name]
            case (.samples(let list), .integer(let position)):
                guard list.elements.indices.contains(position) else {
                    throw fault("index out of range: \(position)")
                }
                value = .sample(list.elements[position])
            case (.text(let text), .integer(let position)):
                guard position >= 0, position < text.utf8.count else {
                    throw fault("index out of range: \(position)")
                }
                value = .integer(
                    Int(text.utf8[text.utf8.index(text.startIndex, offsetBy: position)])
                )
            case (.labels, _), (.arguments, _), (.samples, _), (.text, _):
                throw fault("cannot index with type \(key.typeName)")
            default: throw fault("can't index item of type \(value.typeName)")
            }
        }
        return value
    }

    private func slice() throws(TemplateFault) -> TemplateValue {
        guard case .text(let text) = arguments[0] else {
            throw fault("can't slice item of type \(arguments[0].typeName)")
        }
        let bytes = Array(text.utf8)
        var bounds = [0, bytes.count]
        guard arguments.count <= 3 else { throw fault("too many slice indexes") }
        for (position, argument) in arguments.dropFirst().enumerated() {
            guard case .integer(let bound) = argument else {
                throw fault("cannot index slice/array with type \(argument.typeName)")
            }
            guard (0...bytes.count).contains(bound) else {
                throw fault("index out of range: \(bound)")
            }
            bounds[position] = bound
        }
        guard bounds[0] <= bounds[1] else {
            throw fault("invalid slice index: \(bounds[0]) > \(bounds[1])")
        }
        return .text(String(decoding: bytes[bounds[0]..<bounds[1]], as: UTF8.self))
    }

    /// Concatenates the arguments, with a space between two neighbours if neither is a string.
    private func printed() -> String {
        var result = ""
        var wasText = true
        for argument in arguments {
            var isText = false
            if case .text = argument { isText = true }
            if !isText, !wasText { result += " " }
            result += argument.shown
            wasText = isText
        }
        return switch function {
        case .html: EscapedText.html(result)
        case .js: EscapedText.javaScript(result)
        case .urlquery: EscapedText.query(result)
        default: result
        }
    }
}
