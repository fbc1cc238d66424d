internal import MetricsModel
internal import PromQL

/// Finds busy counters whose samples stop while the other series of their process continue.
///
/// This happens if some shards of a sender are behind. The events of such a counter are missing until it catches up.
struct StalledSeries {
    private let births: Births
    private let times: CountingTimes
    private let memory: MemoryAccount
    private var targets: [Labels: SiblingSeries] = [:]

    static let warning: ByteString =
        "Some busy series stop while other series of their target continue. Their later events are missing until their samples arrive."

    init(_ births: Births, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.births, self.times, self.memory) = (births, times, memory)
    }

    /// The counted times for which a counter lacks samples; nil if it is complete, or if something explains its end.
    mutating func missingTimes(of life: Lifetime, on target: Labels) throws -> ClosedRange<Int64>? {
        let (end, interval) = (life.span.upperBound, births.interval(of: target))
        let usual =
            end...end + CountingTimes.usualDelay(interval: max(interval, life.interval ?? 0))
        // Without these labels, the other series may belong to another process.
        guard end < times.slots.range.upperBound, births.end(of: target) > usual.upperBound,
            life.isBusyAtEnd(interval: interval, times),
            target.value(of: "instance") != nil || target.value(of: "pod") != nil
        else { return nil }
        let group =
            try targets[target]
            ?? SiblingSeries(births.series(of: target).map { ($0, .max) }, in: memory)
        targets[target] = group
        guard !group.hasDeclaredEnd(life), !group.restarts(after: life),
            let reach = group.reach(beyond: usual)
        else { return nil }
        return life.scrapes(in: end...reach.lastSample).clamped(to: times.slots.range)
    }
}
