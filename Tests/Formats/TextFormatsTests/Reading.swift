import MetricsModel
import RemoteWrite

/// What a format has made of a body.
struct Reading {
    static let now: Int64 = 1_800_000_000_000

    var labels: [Labels] = []
    var timestamps: [Int64] = []
    var values: [Double] = []
    var starts: [Int64] = []
    var exemplars: [Exemplar] = []
    var metadata: [MetricMetadata] = []
    var refusedCount = 0
    var reason = ""

    init(_ text: String, _ format: some WriteFormat) throws {
        try self.init(Array(text.utf8), format)
    }

    init(
        _ body: [UInt8],
        _ format: some WriteFormat,
        limits: WriteRequestLimits = WriteRequestLimits()
    ) throws {
        var series = DecodedSeries()
        try body.withUnsafeBytes { try format.read($0, limits: limits, into: &series) }
        for row in series.rows.indices {
            labels.append(try Labels(validating: series.withKey(ofRow: row) { Array($0) }))
        }
        (timestamps, values, starts) = (series.timestamps, series.values, series.startTimestamps)
        exemplars = try series.exemplars.map { try $0.content.get() }
        metadata = try series.metadata.map { try $0.get() }
        refusedCount = series.unreadable?.count ?? 0
        reason = series.unreadable?.firstReason ?? ""
    }

    /// Each sample as `name{label=value,…} value`, with `@time` unless it is ``now``.
    var lines: [String] {
        labels.indices.map { row in
            let pairs = labels[row].pairs.filter { $0.name != Labels.metricName }
            return labels[row].name + "{"
                + pairs.map { "\($0.name)=\($0.value)" }.joined(separator: ",")
                + "} \(FloatText.api(values[row]))"
                + (timestamps[row] == Self.now ? "" : " @\(timestamps[row])")
        }
    }
}
