internal import MetricsModel

extension LabelMatcher {
    /// The maximum size of a regular expression in bytes; a label that needs a longer one is left out of the selector.
    private static let maximumPatternSize = 16 << 10

    static func metric(_ name: String) -> LabelMatcher {
        LabelMatcher(name: Labels.metricName, equals: name)
    }

    /// Returns a regular expression that matches `text` and nothing else.
    static func literalPattern(_ text: String) -> String {
        let special = #"\.+*?()|[]{}^$"#.utf8
        return String(
            decoding: text.utf8.flatMap { special.contains($0) ? [UInt8(ascii: "\\"), $0] : [$0] },
            as: UTF8.self
        )
    }

    /// Selectors that together match all given series; each selector covers the series of one batch of targets.
    static func selectors(including series: Set<Labels>) throws -> [[LabelMatcher]] {
        let targets = Dictionary(grouping: series) { $0.keeping(Instrument.targetLabels) }
            .sorted { $0.key < $1.key }
        // Split the targets into batches, so that each selector lists only a few values per label. A selector omits a
        // label that has too many values, and without that label it could match all targets.
        let batchSize = 200
        return try stride(from: 0, to: targets.count, by: batchSize).map {
            try selector(including: targets[$0...].prefix(batchSize).flatMap(\.value))
        }
    }

    /// Returns a selector that matches all series in which the value of `label` begins with one of `prefixes`.
    static func selector(of label: String, prefixes: [String]) throws -> [LabelMatcher] {
        let pattern = "(\(prefixes.distinctByBytes().map(literalPattern).joined(separator: "|"))).*"
        return pattern.utf8.count > maximumPatternSize
            ? [] : [try LabelMatcher(name: label, operation: .matches, value: pattern)]
    }

    /// Returns one selector that matches all given series, and as few other series as is practical.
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
