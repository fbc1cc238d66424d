internal import MetricsModel

/// Finds the last scrape that has arrived in full, so that good events in transit do not count as bad.
///
/// The series of a scrape arrive in different write requests, and some shards of a sender may be minutes behind.
struct ScrapeCutoffs {
    typealias Entry = EventCounting.Entry

    private let ofTargets: [Labels: Int64]
    /// The cutoffs of a total and its good counter, by their common labels.
    private var ofPairs: [Labels: Int64] = [:]

    init(
        of entries: [Entry],
        in indicator: CounterIndicator,
        _ births: Births,
        _ times: CountingTimes
    ) {
        let recent = entries.filter {
            !$0.instrument.isOfDeltas && times.mayBeInTransit($0.life.span.upperBound)
        }
        ofTargets = Dictionary(grouping: recent, by: \.target).compactMapValues {
            Self.lastWholeScrape(of: $0, interval: births.interval(of: $0[0].target))
        }
        // A bucket that is further behind makes events uncertain instead; see `BucketPairing`.
        guard indicator.partFilter == nil, !indicator.hasBucket else { return }
        ofPairs = Dictionary(grouping: recent, by: Self.pairLabels).compactMapValues(Self.endOfLate)
    }

    /// The time after which the samples of an entry do not count yet; `.max` if all count.
    func end(of entry: Entry) -> Int64 {
        let ofPair = ofPairs.isEmpty ? nil : ofPairs[Self.pairLabels(of: entry)]
        return min(ofTargets[entry.target] ?? .max, ofPair ?? .max)
    }

    /// Waits for any series of a target, but only briefly, because the series may have ended.
    private static func lastWholeScrape(of entries: [Entry], interval: Int64) -> Int64? {
        let ends = entries.map(\.life.span.upperBound)
        let oldest = (ends.max() ?? 0) - max(2 * interval, Slots.minute)
        return ends.filter { $0 >= oldest }.min()
    }

    /// The last time of the series that is behind the other one; nil if there is none, or if it has ended.
    ///
    /// A counter ends only with a staleness marker, or with a restart, which interrupts the other series too.
    private static func endOfLate(in pair: [Entry]) -> Int64? {
        let lives = pair.map(\.life).sorted { $0.span.upperBound < $1.span.upperBound }
        let (late, other) = (lives[0], lives[lives.count - 1])
        let end = late.span.upperBound
        guard end < other.span.upperBound, !late.endsWithMarker,
            other.interruptions.last?.span.upperBound ?? .min <= end
        else { return nil }
        return end
    }

    private static func pairLabels(of entry: Entry) -> Labels {
        entry.instrument.labels.setting(Labels.metricName, to: "")
    }
}
