internal import MetricsModel

/// Combines the `HELP`, `TYPE` and `UNIT` lines of a metric into one metadata entry.
struct FamilyMetadata {
    enum Part {
        case help
        case type
        case unit

        init?(_ word: TextBytes) {
            switch word {
            case _ where word.equals("HELP"): self = .help
            case _ where word.equals("TYPE"): self = .type
            case _ where word.equals("UNIT"): self = .unit
            default: return nil
            }
        }
    }

    /// The metadata of the metric named in the last `HELP`, `TYPE` or `UNIT` line.
    private(set) var current: MetricMetadata?
    /// The metadata of the previous metric, until the caller takes it.
    var finished: MetricMetadata?
    /// The name of the label that has a numeric value in the series of the current metric.
    ///
    /// It is `le` for a histogram, `quantile` for a summary, and nil for other metric types.
    private(set) var boundLabel: StaticString?

    /// Reads the rest of a line, after the name of the metric.
    mutating func read(
        _ part: Part,
        of name: String,
        from cursor: inout TextCursor
    ) throws(LineFault) {
        var text = TextBytes(rebasing: cursor.text[cursor.position...])
        while text.last?.isBlank == true { text = TextBytes(rebasing: text.dropLast()) }
        let isSame = current?.name.hasSameBytes(as: name) == true
        var entry = (isSame ? current : nil) ?? MetricMetadata(name: name, kind: .unknown)
        switch part {
        case .help:
            entry.help = String(unsafeUninitializedCapacity: text.count) {
                MetricsSyntax.unescape(text, to: $0)
            }
        case .unit: entry.unit = text.string
        case .type:
            guard let kind = MetricMetadata.Kind(name: text) else {
                throw cursor.fault(
                    "the type is not counter, gauge, histogram, gaugehistogram, summary, info, stateset or unknown"
                )
            }
            entry.kind = kind
        }
        if !isSame { finished = current }
        current = entry
        boundLabel = entry.kind == .histogram ? "le" : entry.kind == .summary ? "quantile" : nil
    }
}

extension MetricMetadata.Kind {
    private static let names =
        allCases.map { (text: Array($0.name.utf8), kind: $0) } + [(Array("untyped".utf8), .unknown)]

    /// Parses the name of a metric type, ignoring letter case.
    init?(name: TextBytes) {
        let found = Self.names.first { name.elementsEqual($0.text) { $0 | 0x20 == $1 } }
        guard let found else { return nil }
        self = found.kind
    }
}
