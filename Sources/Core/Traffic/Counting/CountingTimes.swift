internal import MetricsModel

/// The time slots in which events are counted, and the range of samples that must be read for them.
struct CountingTimes: Sendable {
    let slots: Slots
    /// The time intervals (cells) in which the counts of different reporters are compared.
    ///
    /// A reporter is a service mesh proxy that counts a request in its metrics. The first cell covers the lookback
    /// before the slots.
    private(set) var cells: Slots
    /// The time range of the samples to read.
    ///
    /// The range begins before the slots, because the earlier samples show which series are new. It ends after the
    /// slots, because other proxies may report the same requests in later samples.
    let samples: TimeRange
    /// The usual length of a cell in milliseconds.
    private let cellLength: Int64
    private let now: Int64
    /// The series that look new but existed, or may have existed, before the counted range, keyed by their labels.
    var returns: [Labels: NewSeries.Return] = [:]
    /// The deletions and retention cutoffs that may have removed samples of the counted series.
    var removals = Removals()
    /// The times of successful scrapes, for those targets that were looked up.
    var scrapes: [Labels: [Int64]] = [:]
    /// Further times around which block summaries must keep samples; see ``TrafficCounts/missedCutoffs``.
    var cutoffs: Set<Int64> = []

    /// The maximum lookback before the counted range, in milliseconds.
    ///
    /// For times before this lookback, no samples are read; the count only checks which series exist.
    static let longestLookback = 32 * Slots.day
    /// For how many milliseconds after its timestamp a sample can affect the recorded counts.
    ///
    /// This is longer than ``longestLookback``, because after an outage that affects several targets, one target may be
    /// scraped again up to a day later than another.
    static let longestEffect = longestLookback + Births.longestGap + 2 * Slots.hour

    /// - Parameters:
    ///   - lookback: How many milliseconds before the first slot to begin reading samples.
    ///   - now: The time up to which samples are expected to exist; see ``TrafficStorage/now``.
    init(_ slots: Slots, lookback: Int64 = 2 * CounterReading.longestPause, now: Int64) {
        self.now = now
        let range = slots.range
        // In long ranges, the counts of different proxies are compared hour by hour, because blocks have hourly
        // summaries.
        let isCoarse =
            range.length > 6 * Slots.hour && range.length / Int64(slots.count) > 20 * Slots.minute
        cellLength = isCoarse ? Slots.hour : 5 * Slots.minute
        let edges = Slots(range, length: cellLength).edges
        (self.slots, cells) = (slots, Slots(edges: [range.lowerBound - lookback] + edges))
        samples = TimeRange(
            start: range.lowerBound - lookback,
            end: range.upperBound + CounterReading.longestPause + 1
        )
    }

    var hasRemovals: Bool { removals.concern(samples.start...samples.end) }

    /// Returns these times, with the lookback divided into cells from `time` on.
    func comparing(since time: Int64) -> CountingTimes {
        let start = max(time.roundedDown(to: cellLength), samples.start + 1)
        guard start < slots.range.lowerBound else { return self }
        var times = self
        let earlier = Slots(start...slots.range.lowerBound, length: cellLength).edges
        times.cells = Slots(edges: [samples.start] + earlier + cells.edges.dropFirst(2))
        return times
    }

    /// How many milliseconds one series of a scrape may lag behind the other series before the count gets a warning.
    static func usualDelay(interval: Int64) -> Int64 { max(2 * interval, Slots.minute) }

    /// Whether a scrape is so recent that some of its series may not have arrived yet.
    ///
    /// The series of one scrape arrive in different write requests, which may be minutes apart if the sender is behind.
    func mayBeInTransit(_ scrape: Int64) -> Bool { scrape + CounterReading.longestPause > now }

    /// Whether a series has only a first sample, and the other series of that scrape may not have arrived yet.
    func mayBeInTransit(_ life: Lifetime) -> Bool {
        life.interval == nil && mayBeInTransit(life.start)
    }

    var summaryUse: SummaryUse {
        let lastDeleted = removals.deleted.map(\.end).filter(samples.contains).map { $0 - 1 }
        return Self.summaryUse(
            edges: cutoffs.union(slots.edges + cells.edges.dropFirst() + lastDeleted)
        )
    }

    /// Requests block summaries that keep the samples around each of `edges`, and around all resets and pauses.
    static func summaryUse(edges: Set<Int64>) -> SummaryUse {
        SummaryUse(
            edges: edges.sorted().compactMap {
                SummaryUse.Edges(firstEnd: $0, lastEnd: $0, count: 1, windowLength: nil)
            },
            needs: [.resets, .starts, .pauses]
        )
    }
}
