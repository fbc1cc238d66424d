internal import MetricsModel
internal import PromQL

/// Finds counters that were still increasing when their samples stopped, although the other series of their process
/// continue.
///
/// This happens if some remote write shards of a sender are behind. The events of such a counter are missing until its
/// shard catches up.
struct StalledSeries {
    /// The targets whose counters have all stopped without a staleness marker.
    ///
    /// Only the `up` metric shows whether such a target is still running.
    private(set) var silentTargets: Set<Labels> = []
    private let births: Births
    private let times: CountingTimes
    private let memory: MemoryAccount
    private var targets: [Labels: SiblingSeries] = [:]

    static let warning: ByteString =
        "Some busy series stop while other series of their target continue. Their later events are missing until their samples arrive."

    init(_ births: Births, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.births, self.times, self.memory) = (births, times, memory)
    }

    /// Returns the part of the counted time range for which a counter lacks samples.
    ///
    /// The result is nil if no samples are missing, or if something such as a restart explains why the counter's
    /// samples end.
    mutating func missingTimes(of life: Lifetime, on target: Labels) throws -> ClosedRange<Int64>? {
        let (end, interval) = (life.span.upperBound, births.interval(of: target))
        let usual =
            end...end + CountingTimes.usualDelay(interval: max(interval, life.interval ?? 0))
        // If the target has neither an `instance` nor a `pod` label, its other series may belong to another process.
        guard end < times.slots.range.upperBound, life.isBusyAtEnd(interval: interval, times),
            target.value(of: "instance") != nil || target.value(of: "pod") != nil,
            let last = try lastScrape(of: target, without: life, beyond: usual)
        else { return nil }
        return life.scrapes(in: end...last).clamped(to: times.slots.range)
    }

    /// Returns the time of the last scrape after `span`, which shows that the target was still running.
    ///
    /// Returns nil if there is no such scrape, or if the series that `life` describes has ended permanently.
    private mutating func lastScrape(
        of target: Labels,
        without life: Lifetime,
        beyond span: ClosedRange<Int64>
    ) throws -> Int64? {
        guard births.end(of: target) > span.upperBound else {
            guard !life.endsWithMarker, span.upperBound < times.slots.range.upperBound else {
                return nil
            }
            silentTargets.insert(target)
            return times.scrapes[target]?.last.flatMap { $0 > span.upperBound ? $0 : nil }
        }
        let siblings =
            try targets[target]
            ?? SiblingSeries(births.series(of: target).map { ($0, .max) }, in: memory)
        targets[target] = siblings
        guard !siblings.hasDeclaredEnd(life), !siblings.restarts(after: life) else { return nil }
        return siblings.reach(beyond: span)?.lastSample
    }
}
