internal import MetricsModel
internal import PrometheusBlocks
internal import RemoteWrite

/// Replays WAL records as Prometheus does at startup, and passes the samples to a ``SampleSpill``.
///
/// It keeps only the labels and the latest samples of each series, so it needs less memory than the Prometheus server
/// that wrote the log.
struct PrometheusLogReplay {
    private struct Series {
        let labels: Labels
        /// The newest timestamp among the samples that arrived in order.
        var newest: Int64?
        var pending = SampleColumns()
    }

    private(set) var deletions: [Labels: [ClosedRange<Int64>]] = [:]
    private(set) var metadata: Set<MetricMetadata> = []
    /// The number of samples in the imported time range that belong to a series that no record has defined.
    private(set) var orphanCount = 0
    /// The highest series reference among the out-of-order samples of undefined series.
    private var highestLateOrphan: UInt64 = 0
    private(set) var hasTooMuchMetadata = false
    private let spill: SampleSpill
    private let endOfBlocks: Int64
    private let range: TimeRange
    private var series: [Series] = []
    /// The index in `series` for each reference; a series may get a new reference after a restart or when it reappears.
    private var byReference: [UInt64: Int] = [:]
    private var byLabels: [Labels: Int] = [:]

    /// The number of floats of a series that are collected before they are passed to the spill.
    ///
    /// Batching saves space, because the spill stores the series' labels again with each piece.
    private static let floatsPerPiece = 28
    private static let histogramsPerPiece = 4
    static let maximumMetadataCount = 100_000

    /// - Parameters:
    ///   - endOfBlocks: The time up to which blocks hold the samples. Earlier samples are dropped, unless they are from
    ///     the out-of-order log.
    ///   - range: The time range to import; samples outside it are dropped.
    init(into spill: SampleSpill, endOfBlocks: Int64, range: TimeRange) {
        self.spill = spill
        self.endOfBlocks = endOfBlocks
        self.range = range
    }

    /// Whether the newest part of the WAL is missing.
    ///
    /// Prometheus assigns series references in increasing order. So if an out-of-order sample has a higher reference
    /// than any series defined in the WAL, the part that defined its series is missing.
    var lacksNewestSeries: Bool { highestLateOrphan > byReference.keys.max() ?? 0 }

    /// The latest time that the blocks or the in-order samples of the log reach.
    var newestTime: Int64 { series.reduce(endOfBlocks) { max($0, $1.newest ?? .min) } }

    /// - Parameter isLate: Whether the record is from the log of out-of-order samples.
    mutating func apply(_ record: borrowing PrometheusLogRecord, isLate: Bool) throws {
        for (reference, labels) in record.series { define(reference, labels) }
        for entry in record.floats {
            guard let index = accept(entry.reference, entry.timestamp, isLate) else { continue }
            series[index].pending
                .append(timestamp: entry.timestamp, value: entry.value, start: entry.start)
            if series[index].pending.timestamps.count >= Self.floatsPerPiece { try flush(index) }
        }
        for entry in record.histograms {
            guard let index = accept(entry.reference, entry.timestamp, isLate) else { continue }
            series[index].pending.histograms
                .append(timestamp: entry.timestamp, value: entry.value, start: entry.start)
            if series[index].pending.histograms.timestamps.count >= Self.histogramsPerPiece {
                try flush(index)
            }
        }
        for (reference, exemplar) in record.exemplars where range.contains(exemplar.timestamp) {
            guard let index = byReference[reference] else { continue }
            let labels = series[index].labels
            try spill.add(SourceSeries(labels: labels, samples: .init(), exemplars: [exemplar]))
        }
        for (reference, times) in record.deletions { delete(times, of: reference) }
        for (reference, described) in record.metadata { add(described, of: reference) }
    }

    /// Passes all pending samples to the spill.
    mutating func flush() throws {
        for index in series.indices where !series[index].pending.isEmpty { try flush(index) }
    }

    private mutating func flush(_ index: Int) throws {
        try spill.add(SourceSeries(labels: series[index].labels, samples: series[index].pending))
        series[index].pending.removeAll()
    }

    private mutating func define(_ reference: UInt64, _ labels: Labels) {
        let index = byLabels[labels] ?? series.count
        if index == series.count {
            series.append(Series(labels: labels))
            byLabels[labels] = index
        }
        byReference[reference] = index
    }

    /// The index in `series` of a sample's series; nil if the sample is dropped.
    ///
    /// A sample of the main WAL is dropped unless it is newer than the last sample of its series. This is needed
    /// because the WAL also contains samples that the server then refused as out of order.
    private mutating func accept(_ reference: UInt64, _ time: Int64, _ isLate: Bool) -> Int? {
        guard isLate || time >= endOfBlocks else { return nil }
        guard let index = byReference[reference] else {
            if range.contains(time) { orphanCount += 1 }
            if isLate { highestLateOrphan = max(highestLateOrphan, reference) }
            return nil
        }
        if !isLate {
            if let newest = series[index].newest, time <= newest { return nil }
            series[index].newest = time
        }
        return range.contains(time) ? index : nil
    }

    private mutating func delete(_ times: ClosedRange<Int64>, of reference: UInt64) {
        guard let index = byReference[reference] else { return }
        var times = times
        // Prometheus writes a tombstone that covers all time when a series moves from the head to a block. End the
        // tombstone at the series' newest sample so far, because the series may come back with later samples.
        if times == .min ... .max { times = .min...(series[index].newest ?? .min) }
        deletions[series[index].labels, default: []].append(times)
    }

    private mutating func add(_ described: MetricMetadata, of reference: UInt64) {
        guard let index = byReference[reference] else { return }
        var described = described
        described.name = series[index].labels.withValue(of: Labels.metricName) {
            String(decoding: described.kind.family(of: UnsafeRawBufferPointer($0)), as: UTF8.self)
        }
        if metadata.count < Self.maximumMetadataCount {
            metadata.insert(described)
        } else if !metadata.contains(described) {
            hasTooMuchMetadata = true
        }
    }
}
