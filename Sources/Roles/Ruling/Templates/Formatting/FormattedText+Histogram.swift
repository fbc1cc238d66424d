internal import MetricsModel
internal import PromQL

/// Formats native histograms as Go does: as a string for string verbs, and field by field for other verbs.
extension FormattedText {
    static func histogram(_ histogram: Histogram, _ directive: Directive) -> String? {
        if "svqxX".contains(directive.verb) { return string(histogram.text, directive) }
        let fields = [
            number(Int(histogram.resetHint.rawValue), "histogram.CounterResetHint", directive),
            number(Int(histogram.schema), "int32", directive),
            text(.float(histogram.zeroThreshold), directive),
            text(.float(histogram.zeroCount), directive),
            text(.float(histogram.count), directive),
            text(.float(histogram.sum), directive),
            spans(histogram.positive, directive),
            spans(histogram.negative, directive),
            floats(histogram.positive.counts, directive),
            floats(histogram.negative.counts, directive),
            floats(histogram.customBounds, directive),
        ]
        return "&{\(fields.joined(separator: " "))}"
    }

    private static func spans(_ buckets: Histogram.Buckets, _ directive: Directive) -> String {
        let spans = buckets.spans.map { span in
            let offset = number(Int(span.offset), "int32", directive)
            return "{\(offset) \(number(Int(span.length), "uint32", directive))}"
        }
        return "[\(spans.joined(separator: " "))]"
    }

    private static func floats(_ values: [Double], _ directive: Directive) -> String {
        "[\(values.map { text(.float($0), directive) }.joined(separator: " "))]"
    }

    /// Formats an integer field of a histogram.
    ///
    /// - Parameter type: The field's Go type, which is shown if the verb cannot format an integer.
    private static func number(_ value: Int, _ type: String, _ directive: Directive) -> String {
        if let text = integer(value, directive) { return text }
        var plain = directive
        plain.verb = "v"
        return "%!\(directive.verb)(\(type)=\(integer(value, plain) ?? ""))"
    }
}
