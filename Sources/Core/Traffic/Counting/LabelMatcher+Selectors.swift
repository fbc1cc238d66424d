internal import MetricsModel

extension LabelMatcher {
    /// A label whose values need a longer pattern than this many bytes does not narrow a selector.
    private static let maximumPatternSize = 16 << 10

    static func metric(_ name: String) -> LabelMatcher {
        LabelMatcher(name: Labels.metricName, equals: name)
    }

    /// The regular expression that matches exactly one text.
    static func literalPattern(_ text: String) -> String {
        let special = #"\.+*?()|[]{}^$"#.utf8
        return String(
            decoding: text.utf8.flatMap { special.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] },
            as: UTF8.self
        )
    }

    /// One selector that matches all given series, and few others.
    static func selector(including series: [Labels]) throws -> [LabelMatcher] {
        try (series.min()?.pairs ?? []).compactMap { label in
            let values = series.map { $0.first(of: label.name) }.distinctByBytes()
            guard values.count > 1 else {
                return LabelMatcher(name: label.name, equals: label.value)
            }
            let pattern = values.map(literalPattern).joined(separator: "|")
            return pattern.utf8.count > maximumPatternSize
                ? nil : try LabelMatcher(name: label.name, operation: .matches, value: pattern)
        }
    }
}
