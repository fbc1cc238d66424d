internal import MetricsModel
internal import PromQL

/// The samples of one counter from all its HA replicas.
///
/// One `CounterReading` is reused to read many counters.
struct CounterReading {
    struct Point {
        let time: Int64
        /// The value of a float, or the count of a histogram.
        var value: Double
        /// When the counter began, according to its sender; 0 if that is unknown.
        let start: Int64
        /// The index in ``histograms``; −1 for a float.
        let histogram: Int32
        let replica: UInt16
        /// Whether a block summary has omitted the samples directly before this point.
        var followsOmitted: Bool
        /// Whether a staleness marker precedes the point, and no other HA replica has a sample within the scrape
        /// interval before the point.
        var followsMarker: Bool
    }

    /// The longest gap between two samples, in milliseconds, across which a series still counts as continuous.
    static let longestPause = SummaryUse.longestPause
    static let skippedValues: ByteString =
        "Some samples are negative, NaN, or 1e30 and more. No counter has such values, so they are left out."
    /// The maximum expected difference between the clocks of two HA replicas, in milliseconds.
    private static let clockSkew: Int64 = 30_000

    private(set) var points: [Point] = []
    private(set) var histograms: [Histogram] = []
    /// The scrape interval in milliseconds; nil if there are no two consecutive samples to measure it.
    private(set) var interval: Int64?
    /// The time of the last staleness marker of any replica; `.min` if there is none.
    private(set) var lastMarker = Int64.min
    /// Whether any series that was read had a value that no counter can have.
    private(set) var hasSkippedValues = false
    private var columns = SampleColumns()
    private var omitted: [OmittedSamples] = []
    /// For each replica, whether ``extendOmittedRuns(replicaCount:)`` is currently at a time at which a block summary
    /// omitted that replica's samples.
    private var isInOmittedRun: [Bool] = []
    private let memory: MemoryAccount

    init(in memory: MemoryAccount) { self.memory = memory.part() }

    mutating func read(
        _ replicas: [Int],
        of source: any SeriesSource,
        within range: TimeRange
    ) throws {
        points.removeAll(keepingCapacity: true)
        histograms.removeAll(keepingCapacity: true)
        (interval, lastMarker) = (nil, .min)
        var size = 0
        for (replica, series) in replicas.enumerated() {
            try source.read(
                series,
                summarizing: .counter,
                in: nil,
                into: &columns,
                omitted: &omitted
            )
            size += columns.histograms.values.reduce(64 * columns.values.count) {
                $0 + 256 + 12 * $1.positive.counts.count
            }
            if size > memory.current { try memory.charge(size - memory.current) }
            let first = points.count
            append(as: UInt16(truncatingIfNeeded: replica), within: range)
            interval = usualDistance(from: first) ?? interval
        }
        guard replicas.count > 1 else { return }
        points.sort { $0.time < $1.time }
        extendOmittedRuns(replicaCount: replicas.count)
        joinReplicas()
    }

    /// Reads the series that counts all events of an instrument; for a classic histogram, this is the highest bucket.
    mutating func readTotal(of instrument: Instrument, within range: TimeRange) throws {
        try read(
            instrument.parts[instrument.parts.count - 1].replicas,
            of: instrument.source,
            within: range
        )
    }

    /// Replaces the values with those of a counter that grows by one at each point.
    mutating func numberSamples() {
        for index in points.indices { points[index].value = Double(index + 1) }
    }

    /// Whether the point begins the series, or follows a gap longer than ``longestPause``.
    ///
    /// Samples that a summary has omitted do not count as a gap.
    func beginsRun(_ index: Int) -> Bool {
        index == 0
            || points[index].time - points[index - 1].time > Self.longestPause
                && !points[index].followsOmitted
    }

    private mutating func append(as replica: UInt16, within range: TimeRange) {
        let isNative = !columns.histograms.isEmpty
        let times = isNative ? columns.histograms.timestamps : columns.timestamps
        let starts = isNative ? columns.histograms.startTimestamps : columns.startTimestamps
        var (run, wasStale) = (0, false)
        for (index, time) in times.enumerated() {
            var followsOmitted = false
            while run < omitted.count, omitted[run].after < time {
                (run, followsOmitted) = (run + 1, true)
            }
            let value = isNative ? columns.histograms.values[index].count : columns.values[index]
            let isStale =
                isNative
                ? columns.histograms.values[index].isStaleMarker
                : value.bitPattern == StaleMarker.value.bitPattern
            let followsMarker = exchange(&wasStale, with: isStale)
            if isStale { lastMarker = max(lastMarker, time) }
            guard range.contains(time), !isStale else { continue }
            guard value >= 0, value < 1e30 else {
                hasSkippedValues = true
                continue
            }
            if isNative { histograms.append(columns.histograms.values[index]) }
            points.append(
                Point(
                    time: time,
                    value: value,
                    start: starts.isEmpty ? 0 : starts[index],
                    histogram: isNative ? Int32(truncatingIfNeeded: histograms.count - 1) : -1,
                    replica: replica,
                    followsOmitted: followsOmitted,
                    followsMarker: followsMarker
                )
            )
        }
    }

    /// Estimates the scrape interval as the median of the first three intervals, which tolerates one missed scrape.
    private func usualDistance(from first: Int) -> Int64? {
        var (count, sum, shortest, longest): (Int, Int64, Int64, Int64) = (0, 0, .max, 0)
        for index in (first..<points.count).dropFirst()
        where !points[index].followsOmitted && !beginsRun(index) {
            let distance = points[index].time - points[index - 1].time
            (count, sum, shortest, longest) = (
                count + 1, sum + distance, min(shortest, distance), max(longest, distance)
            )
            if count == 3 { return sum - shortest - longest }
        }
        return count > 0 ? shortest : nil
    }

    /// Sets `followsOmitted` on each point that lies in a time span in which a block summary omitted the samples of
    /// another HA replica.
    ///
    /// Otherwise the omitted samples would be mistaken for a gap in the merged series.
    private mutating func extendOmittedRuns(replicaCount: Int) {
        isInOmittedRun.removeAll(keepingCapacity: true)
        isInOmittedRun.append(contentsOf: repeatElement(false, count: replicaCount))
        var openRuns = 0
        for index in points.indices.reversed() {
            let point = points[index]
            if exchange(&isInOmittedRun[Int(point.replica)], with: point.followsOmitted) {
                openRuns -= 1
            }
            if openRuns > 0 {
                (points[index].followsOmitted, points[index].followsMarker) = (true, false)
            }
            if point.followsOmitted { openRuns += 1 }
        }
    }

    /// Merges the samples of all HA replicas, which scrape the same counter, into one series.
    ///
    /// Drops samples that repeat another replica's timestamp, or that clock skew would make look like a counter reset.
    private mutating func joinReplicas() {
        var count = 0
        for index in points.indices {
            var point = points[index]
            if count > 0, case let last = points[count - 1] {
                let distance = point.time - last.time
                if last.replica != point.replica,
                    distance == 0 || point.value < last.value && distance <= Self.clockSkew
                {
                    continue
                }
                if distance <= interval ?? 0 { point.followsOmitted = false }
                if distance <= interval ?? 0, last.replica != point.replica {
                    point.followsMarker = false
                }
            }
            points[count] = point
            count += 1
        }
        points.removeLast(points.count - count)
    }
}
