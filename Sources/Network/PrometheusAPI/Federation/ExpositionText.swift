internal import MetricsModel
internal import NIOCore
internal import PromQL
internal import Querying
internal import TextFormats

/// Writes samples in the text format of Prometheus, or in that of OpenMetrics.
///
/// Native histograms with custom bounds are written as classic histograms. Other native histograms are omitted, as in
/// Prometheus, and so are those whose classic form would be huge.
struct ExpositionText: ExpositionWriter {
    var bytes = ByteBuffer()
    private(set) var omittedCount = 0
    private let format: ExpositionFormat
    /// The name of the metric whose samples were written last.
    private var metric: ByteString?
    /// The names of the histograms written so far whose `# TYPE` line may also cover a later metric.
    ///
    /// A histogram's `# TYPE` line covers the metrics that have its name plus `_bucket`, `_count` or `_sum`.
    private var histograms: [String] = []

    /// The maximum total size in bytes of the labels in the classic form of one histogram.
    ///
    /// The classic form repeats the labels for each bucket, so their size counts once for each bucket bound. A
    /// histogram that exceeds this limit is omitted.
    private static let maximumRepeatedSize = 4 << 20

    init(_ format: ExpositionFormat) { self.format = format }

    private var isOpenMetrics: Bool { format.kind == .openMetrics }

    mutating func add(_ sample: NewestSample) {
        let name = sample.labels.name
        guard !name.isEmpty else { return }
        switch sample.value {
        case .float(let value):
            begin(name, isOpenMetrics ? "unknown" : "untyped")
            line(name, sample, value)
        case .histogram(let histogram)
        where histogram.usesCustomBounds
            && histogram.customBounds.count * sample.labels.key.count <= Self.maximumRepeatedSize:
            begin(name, "histogram")
            if histograms.last.map({ ByteString($0) }) != metric { histograms.append(name) }
            for (bound, count) in histogram.cumulativeCounts {
                let text = isOpenMetrics ? FloatText.openMetrics(bound) : FloatText.general(bound)
                line(name + "_bucket", sample, count, bound: text)
            }
            line(name + "_sum", sample, histogram.sum)
            line(name + "_count", sample, histogram.count)
        case .histogram: omittedCount += 1
        }
    }

    mutating func finish() {
        if isOpenMetrics { bytes.writeString("# EOF\n") }
    }

    /// Writes the `# TYPE` line of a metric, unless an earlier `# TYPE` line already covers that metric.
    ///
    /// Parsers reject a second declaration.
    private mutating func begin(_ name: String, _ type: String) {
        guard ByteString(name) != metric else { return }
        metric = ByteString(name)
        histograms.removeAll { !name.utf8.starts(with: $0.utf8) }
        let isDeclared = histograms.contains { histogram in
            ["_bucket", "_count", "_sum"].contains { ByteString(histogram + $0) == metric }
        }
        guard !isDeclared else { return }
        bytes.writeString("# TYPE \(MetricsSyntax.text(name, as: .metric)) \(type)\n")
    }

    private mutating func line(
        _ name: String,
        _ sample: NewestSample,
        _ value: Double,
        bound: String? = nil
    ) {
        let isPlain = MetricsSyntax.isPlain(name, as: .metric)
        bytes.writeString(isPlain ? "\(name){" : "{\(MetricsSyntax.quoted(name)),")
        for (label, value) in sample.labels.pairs where label != Labels.metricName {
            bytes.writeString(
                "\(MetricsSyntax.text(label, as: .label))=\(MetricsSyntax.quoted(value)),"
            )
        }
        if let bound { bytes.writeString("le=\"\(bound)\",") }
        // Write an empty `instance` label if the series has none; otherwise the scraping client would add its own.
        if sample.labels.value(of: "instance") == nil { bytes.writeString("instance=\"\",") }
        // The closing brace replaces the last comma.
        bytes.moveWriterIndex(to: bytes.writerIndex - 1)
        bytes.writeString(
            isOpenMetrics
                ? "} \(FloatText.openMetrics(value)) \(Self.seconds(sample.timestamp))\n"
                : "} \(FloatText.general(value)) \(sample.timestamp)\n"
        )
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        let fraction = String(1000 + milliseconds.magnitude % 1000).dropFirst()
        return "\(milliseconds < 0 ? "-" : "")\(milliseconds.magnitude / 1000).\(fraction)"
    }
}
