package import MetricsModel

/// Reads the lines of Prometheus' text format or of OpenMetrics, one after the other.
///
/// It accepts what either format allows, and the start timestamps (`st@`) of OpenMetrics 2. If a line has the same
/// series as the previous line, one comparison detects this and its labels are not parsed again.
package struct MetricsLineParser: ~Copyable {
    package enum Line {
        /// A blank line or a comment.
        case nothing
        case sample(Sample)
        /// `HELP`, `TYPE` or `UNIT`; see ``takeMetadata()``.
        case description
        /// `# EOF`.
        case end
    }

    package struct Sample {
        /// A canonical series key; valid until the next line is read.
        package var key: TextBytes
        /// Whether the series is the same as in the previous sample line.
        package var repeatsSeries: Bool
        package var value: Double
        /// Milliseconds since the Unix epoch.
        package var timestamp: Int64?
        /// The start timestamp in milliseconds; 0 if unknown.
        package var start: Int64 = 0
        /// Whether the line has an exemplar, which ``exemplar(at:)`` returns.
        package var hasExemplar = false
    }

    /// The dialect; nil until it has been inferred from the magnitude of the first timestamp.
    package private(set) var dialect: MetricsDialect?
    private let extraLabels: Labels
    private let normalisesBounds: Bool
    private var labels: LabelList
    /// A separate list for the labels of exemplars and comments, so that the labels of the last series are preserved.
    private var otherLabels: LabelList
    /// The text of the last series, and its key; the bytes of both are stored in the memory of ``labels``.
    private var series: (text: TextBytes, key: TextBytes) = (.empty, .empty)
    private var exemplar: (key: TextBytes, value: Double, timestamp: Int64?) = (.empty, 0, nil)
    private var family = FamilyMetadata()

    /// - Parameter normalisesBounds: Whether to rewrite the values of the `le` label of histograms and the `quantile`
    ///   label of summaries in the form that Prometheus 3 stores, such as `1.0` for `1`.
    package init(
        dialect: MetricsDialect?,
        normalisesBounds: Bool,
        extraLabels: Labels = .empty,
        maximumLabels: Int
    ) {
        self.dialect = dialect
        self.normalisesBounds = normalisesBounds
        self.extraLabels = extraLabels
        labels = LabelList(maximumCount: maximumLabels)
        otherLabels = LabelList(maximumCount: maximumLabels)
    }

    /// - Parameter line: The line without its line feed.
    package mutating func read(_ line: TextBytes) throws(LineFault) -> Line {
        var cursor = TextCursor(line)
        cursor.skipIndentation()
        guard !cursor.isAtEnd else { return .nothing }
        guard !cursor.take("#") else { return try comment(&cursor) }
        let start = cursor.position
        let isRepeated = takeSameSeries(&cursor)
        if !isRepeated {
            series = (.empty, .empty)
            labels.removeAll()
            try labels.takeSeries(&cursor, bound: normalisesBounds ? family.boundLabel : nil)
        }
        let text = cursor.bytes(from: start)
        var sample = Sample(key: .empty, repeatsSeries: isRepeated, value: try Self.value(&cursor))
        if !cursor.isAtEnd, cursor.next != UInt8(ascii: "#"), cursor.next != UInt8(ascii: "s") {
            let dialect = dialect ?? MetricsDialect(timestampAt: cursor)
            sample.timestamp = try dialect.takeTimestamp(&cursor)
            self.dialect = dialect
            cursor.skipBlanks()
        }
        if !cursor.isAtEnd { try takeRest(&cursor, of: &sample) }
        if !isRepeated {
            series = (labels.keep(text), try labels.key(adding: extraLabels, at: start))
        }
        sample.key = series.key
        return .sample(sample)
    }

    /// The exemplar of the last line.
    ///
    /// - Parameter timestamp: The timestamp for an exemplar that has none.
    package func exemplar(at timestamp: Int64) -> Exemplar {
        Exemplar(
            labels: Labels(unchecked: Array(exemplar.key)),
            timestamp: exemplar.timestamp ?? timestamp,
            value: exemplar.value
        )
    }

    /// Removes and returns the metadata that was last completed; nil if there is none.
    ///
    /// A metric's metadata is complete once a `HELP`, `TYPE` or `UNIT` line names a different metric.
    package mutating func takeMetadata() -> MetricMetadata? { family.finished.take() }

    /// The metadata of the last metric, which ``takeMetadata()`` never returns; read it after the last line.
    package var lastMetadata: MetricMetadata? { family.current }

    @inline(__always)
    private func takeSameSeries(_ cursor: inout TextCursor) -> Bool {
        var rest = cursor
        guard !series.text.isEmpty, rest.take(series.text), rest.next.isBlank else { return false }
        let end = rest.position
        rest.skipBlanks()
        guard rest.next != UInt8(ascii: "{") else { return false }
        cursor.position = end
        return true
    }

    /// Reads a number with the blanks around it.
    @inline(__always)
    private static func value(_ cursor: inout TextCursor) throws(LineFault) -> Double {
        cursor.skipBlanks()
        let start = cursor
        guard let value = cursor.takeFloat(), cursor.isAtBreak else {
            throw start.fault(start.isAtEnd ? "the value is missing" : "the value is not a number")
        }
        cursor.skipBlanks()
        return value
    }

    private mutating func takeRest(
        _ cursor: inout TextCursor,
        of sample: inout Sample
    ) throws(LineFault) {
        if cursor.take(word: "st@") {
            sample.start = try MetricsDialect.openMetrics.takeTimestamp(&cursor)
            cursor.skipBlanks()
        }
        if cursor.take("#") {
            cursor.skipBlanks()
            guard cursor.take("{") else { throw cursor.fault("expected the { of an exemplar") }
            otherLabels.removeAll()
            try otherLabels.takeLabels(&cursor, bound: nil)
            exemplar = (try otherLabels.key(at: cursor.position), try Self.value(&cursor), nil)
            if !cursor.isAtEnd {
                exemplar.timestamp = try MetricsDialect.openMetrics.takeTimestamp(&cursor)
                cursor.skipBlanks()
            }
            sample.hasExemplar = true
        }
        guard cursor.isAtEnd else { throw cursor.fault("expected the end of the line") }
    }

    private mutating func comment(_ cursor: inout TextCursor) throws(LineFault) -> Line {
        cursor.skipBlanks()
        let word = cursor.takeWord()
        cursor.skipBlanks()
        guard !(word.equals("EOF") && cursor.isAtEnd) else { return .end }
        guard let part = FamilyMetadata.Part(word) else { return .nothing }
        // Drop the cached series key, which this line may make outdated: the line can change the metric type, and the
        // type decides whether `le` or `quantile` is normalised.
        if normalisesBounds { series = (.empty, .empty) }
        otherLabels.removeAll()
        let start = cursor.position
        let name = try cursor.take("\"") ? otherLabels.takeQuoted(&cursor) : cursor.takeWord()
        guard !name.isEmpty else { throw cursor.fault("the name of the metric is missing") }
        try cursor.checkEncoding(from: start)
        cursor.skipBlanks()
        try family.read(part, of: name.string, from: &cursor)
        return .description
    }
}
