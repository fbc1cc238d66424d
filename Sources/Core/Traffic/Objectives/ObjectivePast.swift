internal import MetricsModel

/// Cached counts of older events, which the evaluations of an objective reuse for up to an hour.
///
/// The start of each burn rate window, and of a rolling period, moves forward during that hour. The cache has short
/// slots only for the times that these starts pass through, and one long slot for each gap in between. Its size
/// therefore does not depend on the length of the objective's period.
package final class ObjectivePast: Sendable, Equatable {
    /// The parameters that determine which counts are cached.
    struct Plan: Equatable {
        let indicator: String
        let windows: Set<Int64>
        let period: Int64?
        let zone: String
        /// The evaluation times for which the plan is valid.
        let times: ClosedRange<Int64>

        /// The end of the cached counts; each evaluation counts the later events itself.
        var end: Int64 {
            times.lowerBound.roundedDown(to: Recording.interval) - Slots.hour - Recording.interval
        }

        init(of objective: Objective, at time: Int64) {
            (indicator, windows) = (objective.indicator.recording.id, objective.windows)
            (period, zone) = (objective.period, objective.calendar.zone)
            // The offset spreads the cache refreshes of different objectives over the hour.
            let offset = Int64((UInt64(indicator, radix: 16) ?? 0) % UInt64(Slots.hour))
            let start = (time - offset).roundedDown(to: Slots.hour) + offset
            times = start...start + Slots.hour
        }
    }

    let plan: Plan
    /// Whether samples existed just after `plan.end` when the counts were cached.
    ///
    /// If samples appear there only later, a sender has caught up or old data was imported. Samples may then have
    /// arrived for earlier times too, so the cached counts are discarded.
    let wasContinued: Bool
    let counts: EventCounts

    /// The memory size in bytes.
    package var size: Int { counts.size + 8 * counts.slots.edges.count }

    init(
        of objective: Objective,
        _ plan: Plan,
        isContinued: Bool,
        from storage: any TrafficStorage
    ) async throws {
        let (first, step) = (plan.times.lowerBound, Recording.interval)
        var edges: Set<Int64> = [plan.end - step, plan.end]
        if plan.period == nil { edges.insert(objective.span(at: first).lowerBound) }
        for length in plan.windows.union(plan.period.map { [$0] } ?? []) {
            edges.formUnion(
                stride(
                    from: (first - length).roundedDown(to: step),
                    to: plan.times.upperBound - length + step,
                    by: Int(step)
                )
            )
        }
        (self.plan, wasContinued) = (plan, isContinued)
        var counts = try await objective.indicator.count(
            in: Slots(edges: edges.filter { $0 <= plan.end }.sorted()),
            from: storage
        )
        counts.memory = nil
        self.counts = counts
    }

    package static func == (left: ObjectivePast, right: ObjectivePast) -> Bool {
        left === right
    }
}
