public import ClusterInterface
public import MetricsModel

/// Counts of series and samples in one UTC day, known from the catalog alone.
///
/// A series is counted in each block that has it. So for a day with several blocks, the sum of their series counts is
/// an upper bound, and the largest count is a lower bound. Once compaction has merged the day into one block, both
/// bounds are exact.
public struct DayCounts: Sendable, Equatable {
    /// Bounds of a number of series; equal if it is known exactly.
    public struct Bounds: Sendable, Equatable {
        public var atLeast = 0
        public var atMost = 0

        public var isExact: Bool { atLeast == atMost }

        /// Counts a block with this number of series.
        ///
        /// - Parameter isInside: Whether the block lies within the day. Otherwise it is possible that none of its
        ///   series has samples on that day.
        fileprivate mutating func add(_ count: Int, isInside: Bool) {
            atMost += count
            if isInside { atLeast = max(atLeast, count) }
        }

        /// Adds the bounds of another tenant; different tenants never share a series.
        fileprivate mutating func add(_ other: Bounds) {
            atLeast += other.atLeast
            atMost += other.atMost
        }
    }

    /// Counts of one metric.
    public struct Metric: Sendable, Equatable {
        public var name: String
        public var series = Bounds()
        /// Samples of all blocks; duplicates in overlapping blocks are counted too.
        public var samplesAtMost = 0
    }

    /// The length of a day in milliseconds.
    public static let duration: Int64 = 86_400_000

    /// The start of the day in milliseconds since 1970.
    public let start: Int64
    public private(set) var series = Bounds()
    public private(set) var samplesAtMost = 0
    private var metrics: [[UInt8]: Metric] = [:]

    /// - Parameter start: Midnight, UTC.
    public init(start: Int64) { self.start = start }

    public var range: TimeRange { TimeRange(start: start, end: start + Self.duration) }

    /// Adds all blocks of one tenant that overlap the day.
    public mutating func add(_ blocks: [BlockMetrics]) {
        var tenant = DayCounts(start: start)
        for block in blocks where block.range.overlaps(range) {
            let isInside = block.range.start >= range.start && block.range.end <= range.end
            tenant.series.add(
                block.metrics.reduce(0) { $0 + $1.seriesCount },
                isInside: isInside
            )
            for metric in block.metrics {
                let key = Array(metric.name.utf8)
                var counts = tenant.metrics[key] ?? Metric(name: metric.name)
                counts.series.add(metric.seriesCount, isInside: isInside)
                counts.samplesAtMost += metric.sampleCount
                tenant.metrics[key] = counts
                tenant.samplesAtMost += metric.sampleCount
            }
        }
        series.add(tenant.series)
        samplesAtMost += tenant.samplesAtMost
        for (key, counts) in tenant.metrics {
            metrics[key, default: Metric(name: counts.name)].series.add(counts.series)
            metrics[key]?.samplesAtMost += counts.samplesAtMost
        }
    }

    public var metricCount: Int { metrics.count }

    /// The metrics with most series by upper bound, then by name.
    public func largest(_ limit: Int) -> [Metric] {
        let sorted = metrics.values.sorted {
            $0.series.atMost == $1.series.atMost
                ? $0.name.utf8.lexicographicallyPrecedes($1.name.utf8)
                : $0.series.atMost > $1.series.atMost
        }
        return Array(sorted.prefix(limit))
    }

    /// Counts of one metric; zero if the day has none of its samples.
    public func metric(named name: String) -> Metric {
        metrics[Array(name.utf8)] ?? Metric(name: name)
    }
}
