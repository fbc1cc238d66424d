internal import MetricsModel
internal import PromQL

/// Determines whether, and until when, a group of series continued after another series ended.
///
/// Each look-up takes logarithmic time.
struct SiblingSeries {
    /// The times of the latest sample and the latest event among the series of the group that continue without a
    /// restart.
    struct Reach {
        let lastSample: Int64
        /// The latest time at which any of these series may have an event.
        let lastEvent: Int64
    }

    private let restarts: Coverage
    /// The gaps that are assumed to be failed scrapes, because the series resumed after a staleness marker.
    private let failedScrapes: Coverage
    /// The times at which a series begins or restarts, ascending.
    ///
    /// A run lasts from such a time until the series ends or restarts again. The `reach` of an entry is the latest
    /// ``Reach`` among all runs that begin at or before the entry's `time`.
    private var starts: [(time: Int64, reach: Reach)] = []

    /// - Parameter series: The lifetime of each series in the group, with the time (`end`) after which its samples are
    ///   ignored.
    init(_ series: [(life: Lifetime, end: Int64)], in memory: MemoryAccount) throws {
        try memory.charge(series.reduce(128) { $0 + 96 * (1 + $1.life.interruptions.count) })
        let interruptions = series.lazy.flatMap(\.life.interruptions)
        restarts = Coverage(interruptions.filter(\.isRestart).map(\.span))
        failedScrapes = Coverage(interruptions.filter(\.hasMarker).map(\.span))
        var runs: [(start: Int64, stop: Int64, lastChange: Int64)] = []
        for (life, end) in series {
            var start = life.start
            for gap in life.interruptions where gap.isRestart {
                runs.append((start, min(gap.span.lowerBound, end), life.lastChange))
                start = gap.span.upperBound
            }
            runs.append((start, min(life.span.upperBound, end), life.lastChange))
        }
        var reach = Reach(lastSample: .min, lastEvent: .min)
        for run in runs.sorted(by: { $0.start < $1.start }) {
            reach = Reach(
                lastSample: max(reach.lastSample, run.stop),
                lastEvent: max(reach.lastEvent, min(run.stop, run.lastChange))
            )
            starts.append((run.start, reach))
        }
    }

    /// Whether a series of the group restarts directly after the last sample of `life`.
    func restarts(after life: Lifetime) -> Bool {
        restarts.contains(life.span.upperBound + life.timeTolerance)
    }

    /// Whether a staleness marker shows that the sender has removed the series that `life` describes.
    ///
    /// A failed scrape gives staleness markers to all series of a target, so a marker from a failed scrape does not
    /// count.
    func hasDeclaredEnd(_ life: Lifetime) -> Bool {
        life.endsWithMarker && !failedScrapes.contains(life.span.upperBound + life.timeTolerance)
    }

    /// Returns how long the group continues after `span`, judged by the series that exist at the start of `span`.
    ///
    /// Returns nil if all of these series end or restart within `span`.
    func reach(beyond span: ClosedRange<Int64>) -> Reach? {
        let next = starts.partitioningIndex(where: { $0.time > span.lowerBound })
        guard next > 0, starts[next - 1].reach.lastSample > span.upperBound else { return nil }
        return starts[next - 1].reach
    }
}
