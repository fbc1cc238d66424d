internal import MetricsModel

/// Finds the cutoff: the time of the last scrape whose series have all arrived.
///
/// The series of a scrape arrive in different write requests, and some shards of a sender may be minutes behind.
/// Samples count only up to the cutoff, so that good events are not counted as bad merely because they are late.
struct ScrapeCutoffs {
    typealias Entry = EventCounting.Entry

    /// The time spans in which one series of a pair has samples, but the other has none yet because it is late.
    ///
    /// A pair is a total and its series of good or bad events. A span is listed only if the late series ends before the
    /// cutoff of its target.
    private(set) var lags: [ClosedRange<Int64>] = []
    /// Whether all targets share one cutoff, because the totals are scraped separately from the good events.
    private let joinsTargets: Bool
    private let ofTargets: [Labels: Int64]
    /// The cutoff for each pair in which one series is late by at most ``longestWait``, keyed by the pair's labels.
    ///
    /// A pair is a total and its series of good or bad events.
    private var ofPairs: [Labels: Int64] = [:]

    static let warning: ByteString =
        "A total and its series of good or bad events end at different times, perhaps because one is late. Their newest events may be missing or wrong."
    /// The longest time for which counting waits for the late series of a pair, in milliseconds.
    ///
    /// The wait is limited because it delays alerts, and some senders stop sending an idle series without a staleness
    /// marker.
    private static let longestWait = 5 * Slots.minute

    init(
        of entries: [Entry],
        joinsTargets: Bool,
        in indicator: CounterIndicator,
        _ births: Births,
        _ times: CountingTimes
    ) {
        let recent = entries.filter {
            (joinsTargets || !$0.instrument.isOfDeltas)
                && times.mayBeInTransit($0.life.span.upperBound)
        }
        self.joinsTargets = joinsTargets
        ofTargets = Dictionary(grouping: recent) { joinsTargets ? .empty : $0.target }
            .compactMapValues { entries in
                let intervals = entries.lazy.map { births.interval(of: $0.target) }
                return Self.lastWholeScrape(of: entries, interval: intervals.max() ?? 0)
            }
        guard indicator.partFilter == nil else { return }
        for (labels, pair) in Dictionary(grouping: recent, by: \.pairLabels) {
            guard let lag = Self.lag(in: pair) else { continue }
            if lag.length <= Self.longestWait { ofPairs[labels] = lag.lowerBound }
            let ofTarget = cutoffOfTarget(of: pair[0])
            if lag.lowerBound < min(ofTarget, times.slots.range.upperBound) {
                lags.append(pair[0].life.scrapes(in: lag))
            }
        }
    }

    /// The time after which the samples of an entry do not count yet; `.max` if all count.
    func end(of entry: Entry) -> Int64 {
        let ofPair = ofPairs.isEmpty ? nil : ofPairs[entry.pairLabels]
        return min(cutoffOfTarget(of: entry), ofPair ?? .max)
    }

    private func cutoffOfTarget(of entry: Entry) -> Int64 {
        ofTargets[joinsTargets ? .empty : entry.target] ?? .max
    }

    /// Returns the time up to which all series of a target have samples.
    ///
    /// A series that is more than ``CountingTimes/usualDelay(interval:)`` behind the newest is ignored, because it may
    /// have ended.
    private static func lastWholeScrape(of entries: [Entry], interval: Int64) -> Int64? {
        let ends = entries.map(\.life.span.upperBound)
        let oldest = (ends.max() ?? 0) - CountingTimes.usualDelay(interval: interval)
        return ends.filter { $0 >= oldest }.min()
    }

    /// Returns the span from the last sample of a pair's late series to the last sample of its other series.
    ///
    /// A pair is a total and its series of good or bad events. Returns nil if neither series is late, or if a staleness
    /// marker or a restart explains why the late series has ended.
    private static func lag(in pair: [Entry]) -> ClosedRange<Int64>? {
        let lives = pair.map(\.life).sorted { $0.span.upperBound < $1.span.upperBound }
        let (late, other) = (lives[0], lives[lives.count - 1])
        let end = late.span.upperBound
        guard end + late.timeTolerance < other.span.upperBound, !late.endsWithMarker,
            other.interruptions.last?.span.upperBound ?? .min <= end
        else { return nil }
        return end...other.span.upperBound
    }
}
