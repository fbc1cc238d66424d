internal import MetricsModel
internal import TextFormats

/// Reads a file in OpenMetrics or in Prometheus' text format.
///
/// The magnitude of the first timestamp identifies the format: OpenMetrics uses seconds, and the text format uses
/// milliseconds.
///
/// Labels are not normalised, not even `le` and `quantile`, because imported history must match the existing series.
struct TextFileReader: ~Copyable {
    /// The maximum size in bytes of a line.
    static let maximumLineSize = 1 << 20

    private var parser = MetricsLineParser(
        dialect: nil,
        normalisesBounds: false,
        maximumLabels: FileSource.maximumLabels
    )
    private let context: ImportContext
    private var broken: BrokenLines
    private var point: MetricPoint
    /// Whether a `# EOF` line has been read, and no sample has followed it.
    private var isFinished = false

    static func read(_ lines: FileLines, into spill: SampleSpill, for context: ImportContext) throws
    {
        var reader = TextFileReader(spill, context)
        try lines.read(for: context) { line, _ in try reader.read(line) }
        try reader.finish()
    }

    private init(_ spill: SampleSpill, _ context: ImportContext) {
        self.context = context
        broken = BrokenLines(context)
        point = MetricPoint(spill)
    }

    private mutating func read(_ line: FileLines.Line) throws {
        guard line.bytes.count <= Self.maximumLineSize else {
            return broken.add("line \(line.number) has more than \(Self.maximumLineSize) bytes")
        }
        let content: MetricsLineParser.Line
        do throws(LineFault) {
            content = try parser.read(line.bytes)
        } catch {
            return broken.add(error.message(line: line.number, in: line.bytes))
        }
        switch content {
        case .sample(let sample): try add(sample, of: line)
        case .description:
            if let entry = parser.takeMetadata() { context.add(entry) }
            try point.begin(parser.lastMetadata?.kind)
        case .end: isFinished = true
        case .nothing: break
        }
    }

    @inline(__always)
    private mutating func add(_ sample: MetricsLineParser.Sample, of line: FileLines.Line) throws {
        isFinished = false
        guard let timestamp = sample.timestamp else {
            point.forgetSeries()
            return broken.add(
                "line \(line.number) has no timestamp; samples of now can be sent to /api/v1/import/prometheus"
            )
        }
        guard
            line.hasEnd || parser.dialect == .prometheus && timestamp >= Self.firstOfThirteenDigits
        else {
            return broken.add(
                "line \(line.number) may be cut off in its timestamp; if it is whole, add a line end"
            )
        }
        try point.add(sample, at: timestamp)
        if sample.hasExemplar { try point.add(parser.exemplar(at: timestamp), to: sample.key) }
    }

    /// The smallest 13-digit timestamp in milliseconds, a time in 2001.
    ///
    /// A last line without a line feed may be truncated. If its timestamp is at least this large, none of the digits
    /// were cut off.
    private static var firstOfThirteenDigits: Int64 { 1_000_000_000_000 }

    private mutating func finish() throws {
        try point.flush()
        if let entry = parser.lastMetadata { context.add(entry) }
        broken.finish()
        guard parser.dialect == .openMetrics, !isFinished else { return }
        context.note("the file does not end with # EOF, so it may be incomplete")
    }
}
