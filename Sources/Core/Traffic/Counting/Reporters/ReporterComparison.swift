internal import MetricsModel
internal import PromQL

/// Compares the reporters of each edge (a caller and a callee), so that each event counts once.
///
/// The reporters must be added in the order of their rank; see ``EdgeActivity``.
struct ReporterComparison {
    typealias Member = (entry: SeriesSurvey.Entry, growth: Growth)

    /// The flows that identify the edges whose counts may be too low.
    ///
    /// A flow is added if its reporter has more events over the whole range than the earlier reporters of its edge, but
    /// the excess in each single interval is too small to be counted.
    private(set) var undercounted: [Flow] = []
    /// The start and end times of gaps at which the count needs samples that a block summary has omitted.
    ///
    /// See ``TrafficCounts/missedCutoffs``.
    private(set) var missedCutoffs: Set<Int64> = []
    private(set) var ignoredExcess = IgnoredExcess()
    /// For each edge, the events that have been counted from the reporters added so far.
    private var counted: [Labels: EdgeActivity] = [:]
    private var reading: CounterReading
    private let selection: TrafficSelection
    private let times: CountingTimes
    private let memory: MemoryAccount

    init(_ selection: TrafficSelection, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.selection, self.times, self.memory) = (selection, times, memory)
        reading = CounterReading(in: memory)
    }

    private var measure: Measure { selection.measure }

    /// Adds the series of one reporter, and limits them to the events that earlier reporters have not counted.
    ///
    /// - Parameters:
    ///   - followed: The edges on which later reporters report the same events.
    ///   - reach: The longest scrape interval of the reporters of `edge` and of the edges in `followed`, in
    ///     milliseconds.
    /// - Returns: The series with their ``Growth/shares``, or an empty array if none of their events count.
    mutating func add(
        _ members: [Member],
        on edge: Labels,
        followedOn followed: Set<Labels>,
        reach: Int64,
        check: () throws -> Void
    ) throws -> [Member] {
        let (earlier, cells) = (counted[edge], times.cells)
        guard earlier != nil || !followed.isEmpty else { return members }
        let size =
            cells.count * EdgeActivity.bytesPerCell
            + members.count * MemoryLayout<ReportingPod>.stride
        try memory.charge(max(1, followed.count) * size)
        let activity = try activity(of: members, reach: reach, check: check)
        let shares = earlier.map {
            self.shares(of: activity, members[0].entry.report.flow, beyond: $0)
        }
        for edge in followed {
            counted[edge, default: EdgeActivity(cells)].add(activity, shares: shares)
        }
        guard let earlier, let shares else { return members }
        var failureShares = (cells: cells, values: shares)
        var added = shares.map { _ in 0.0 }
        if var gaps = GapFailures(
            of: activity,
            beyond: earlier,
            shares: shares,
            times,
            reach: reach
        ) {
            try addFailures(of: members, to: &gaps, check: check)
            let corrected = gaps.correct(shares)
            (failureShares, added) = ((gaps.parts, corrected.shares), corrected.addedFailures)
            for edge in followed { counted[edge]?.addFailures(added) }
        }
        let ignored = timesWithIgnoredExcess(
            of: members,
            activity,
            beyond: earlier,
            shares: shares,
            added: added
        )
        try ignoredExcess.add(ignored, for: earlier.pods, interval: reach, memory)
        guard (shares.dropFirst() + failureShares.values.dropFirst()).contains(where: { $0 > 0 })
        else { return [] }
        return members.map { entry, growth in
            var growth = growth
            growth.shares = entry.isFailure ? failureShares : (cells, shares)
            return (entry, growth)
        }
    }

    /// Returns the cells in which selected events of `members` may be real but are not counted.
    ///
    /// - Parameter added: For each cell, the number of failures that are counted in addition to its share.
    private func timesWithIgnoredExcess(
        of members: [Member],
        _ activity: EdgeActivity,
        beyond earlier: EdgeActivity,
        shares: [Double],
        added: [Double]
    ) -> Coverage {
        let hasFailures = members.contains { $0.entry.isFailure && isSelected($0.entry) }
        let hasSuccesses = members.contains { !$0.entry.isFailure && isSelected($0.entry) }
        var ignored = Coverage()
        for cell in shares.indices.dropFirst() {
            let share = shares[cell]
            let losesFailures =
                hasFailures
                && activity.ignoresFailures(
                    in: cell,
                    beyond: earlier,
                    share: share,
                    added: added[cell]
                )
            let losesSuccesses =
                hasSuccesses && activity.ignoresSuccesses(in: cell, beyond: earlier, share: share)
            if losesFailures || losesSuccesses { ignored.add(times.cells[cell]) }
        }
        return ignored
    }

    private func isSelected(_ entry: SeriesSurvey.Entry) -> Bool {
        selection.matchers.allMatch(entry.report.flow.labels)
    }

    private mutating func activity(
        of members: [Member],
        reach: Int64,
        check: () throws -> Void
    ) throws -> EdgeActivity {
        let cells = times.cells
        var activity = EdgeActivity(cells)
        activity.pods = members.map {
            ($0.entry.instrument.labels, $0.entry.report.flow.caller.name)
        }
        for (entry, growth) in members {
            try check()
            let (reach, isFailure) = (max(reach, growth.interval), entry.isFailure)
            try forEachStep(of: (entry, growth)) {
                activity.add($1, isFailure: isFailure, of: $0, in: cells, reach: reach)
            }
            try activity.times.add(growth, of: reading, reach: reach, in: memory) {
                isFailure ? amount(of: $0, entry) : 0
            }
        }
        return activity
    }

    /// Returns the fraction of `activity` that counts in each cell.
    ///
    /// If `activity` has extra events that remain uncounted, `flow` is added to ``undercounted``.
    private mutating func shares(
        of activity: EdgeActivity,
        _ flow: Flow,
        beyond earlier: EdgeActivity
    ) -> [Double] {
        // Allow a higher tolerance for durations and byte counts than for request counts, because two proxies measure
        // different durations and sizes for the same requests.
        let shares = activity.shares(
            beyond: earlier,
            tolerance: measure.isSum ? 1.5 : 1.05,
            mayBeBypassed: flow.reporter == "waypoint"
        )
        if activity.hasUncountedExcess(over: earlier, shares: shares) { undercounted.append(flow) }
        return shares
    }

    private mutating func addFailures(
        of members: [Member],
        to gaps: inout GapFailures,
        check: () throws -> Void
    ) throws {
        try memory.charge(gaps.parts.count * GapFailures.bytesPerPart)
        for member in members where member.entry.isFailure {
            try check()
            try forEachStep(of: member) { gaps.add($1, of: $0) }
        }
        missedCutoffs.formUnion(gaps.missedCutoffs)
    }

    /// Reads a series into `reading`, and calls `body` for each step with events.
    private mutating func forEachStep(
        of member: Member,
        _ body: (Growth.Step, _ amount: Double) -> Void
    ) throws {
        try reading.readTotal(of: member.entry.instrument, within: times.samples)
        _ = member.growth.forEachSample(of: reading) { step in
            if case let amount = amount(of: step, member.entry), amount > 0 { body(step, amount) }
        }
    }

    private func amount(of step: Growth.Step, _ entry: SeriesSurvey.Entry) -> Double {
        entry.amount(of: step, reading.histograms, isSum: measure == .durationSum)
    }
}
