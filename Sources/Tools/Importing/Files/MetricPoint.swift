internal import MetricsModel
internal import TextFormats

/// Passes text-format samples to a ``SampleSpill``, and gives each the start timestamp from its `_created` line.
///
/// The `_created` line comes after the samples that it describes. So the samples of a counter, histogram or summary are
/// buffered until their timestamp changes. The `_created` line is also imported as a series of its own, as in
/// Prometheus.
struct MetricPoint {
    private struct Held {
        let key: Range<Int>
        let value: Double
        var start: Int64
    }

    /// The maximum total size in bytes of the buffered series keys; about enough for a histogram with 5000 buckets.
    private static let maximumKeysSize = 1 << 20

    private let spill: SampleSpill
    /// Whether the current metric may have a `_created` line.
    private var mayHaveStart = false
    private var timestamp: Int64 = 0
    private var held: [Held] = []
    private var keys: [UInt8] = []
    /// The series of the last sample, once that sample has been added to the spill.
    private var series: SampleSpill.Series?

    init(_ spill: SampleSpill) { self.spill = spill }

    /// Begins a metric.
    mutating func begin(_ kind: MetricMetadata.Kind?) throws {
        try flush()
        mayHaveStart = kind == .counter || kind == .histogram || kind == .summary
    }

    /// Clears the cached series.
    ///
    /// Call it whenever a sample is skipped. Otherwise the next sample could be added to the wrong series.
    mutating func forgetSeries() { series = nil }

    @inline(__always)
    mutating func add(_ sample: MetricsLineParser.Sample, at timestamp: Int64) throws {
        if timestamp != self.timestamp || keys.count >= Self.maximumKeysSize { try flush() }
        self.timestamp = timestamp
        // Buffer the sample in case a `_created` line follows. A sample that repeats the previous line's series needs
        // no buffering, because no `_created` line comes between consecutive samples of one series.
        if mayHaveStart, !sample.repeatsSeries { return try hold(sample) }
        try flush()
        let series = try (sample.repeatsSeries ? series : nil) ?? spill.series(key: sample.key)
        self.series = series
        try spill.append(to: series, timestamp: timestamp, value: sample.value, start: sample.start)
    }

    mutating func add(_ exemplar: Exemplar, to key: TextBytes) throws {
        let series = try spill.series(key: key)
        self.series = series
        try spill.append(to: series, exemplar: exemplar)
    }

    /// Passes the buffered samples to the spill.
    @inline(__always)
    mutating func flush() throws {
        guard !held.isEmpty else { return }
        try keys.withUnsafeBufferPointer { keys in
            for sample in held {
                let series = try spill.series(key: TextBytes(rebasing: keys[sample.key]))
                try spill.append(
                    to: series,
                    timestamp: timestamp,
                    value: sample.value,
                    start: sample.start
                )
            }
        }
        series = nil
        held.removeAll(keepingCapacity: true)
        keys.removeAll(keepingCapacity: true)
    }

    private mutating func hold(_ sample: MetricsLineParser.Sample) throws {
        let family = Self.family(ofCreated: sample.key)
        if let family, let start = Int64(exactly: (sample.value * 1000).rounded()), start > 0,
            start <= timestamp
        {
            for index in held.indices where held[index].start == 0 {
                let belongs = keys.withUnsafeBufferPointer {
                    Self.belongs(
                        TextBytes(rebasing: $0[held[index].key]),
                        to: family,
                        createdBy: sample.key
                    )
                }
                if belongs { held[index].start = start }
            }
        }
        held.append(
            Held(
                key: keys.count..<keys.count + sample.key.count,
                value: sample.value,
                start: sample.start
            )
        )
        keys.append(contentsOf: sample.key)
        if family != nil { try flush() }
    }

    /// Returns `foo_` for a series named `foo_created`; nil for other names.
    private static func family(ofCreated key: TextBytes) -> TextBytes? {
        var cursor = LabelCursor(key)
        while let (name, value) = cursor.next() {
            guard name.equals("__name__") else { continue }
            guard TextBytes(rebasing: value.suffix(8)).equals("_created") else { return nil }
            return TextBytes(rebasing: value.dropLast(7))
        }
        return nil
    }

    /// Whether the series `key` belongs to the metric family `family` and, apart from its name and `le`, has the same
    /// labels as the series `created`.
    private static func belongs(
        _ key: TextBytes,
        to family: TextBytes,
        createdBy created: TextBytes
    ) -> Bool {
        var (cursor, other) = (LabelCursor(key), LabelCursor(created))
        var wanted = other.next()
        while let (name, value) = cursor.next() {
            guard let label = wanted, compareBytes(name, label.name) == 0 else {
                // Only `le` may be an extra label. A series with `quantile` does not match, because quantiles are not
                // cumulative and so have no start timestamp.
                guard name.equals("le") else { return false }
                continue
            }
            let isSame =
                name.equals("__name__")
                ? value.starts(with: family) : compareBytes(value, label.value) == 0
            guard isSame else { return false }
            wanted = other.next()
        }
        return wanted == nil
    }
}
