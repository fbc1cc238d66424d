internal import MetricsModel
internal import PromQL

/// Finds the failures that are still uncounted when a pod is scraped again after a long gap.
///
/// During the gap, the pod's requests are taken from a less preferred reporter. The increase of the pod's own counters
/// across the gap is therefore left out, so that no request counts twice. This can lose failures: some never reach the
/// less preferred reporter, and others are ignored because they look like retries. The pod's own counters show the true
/// number of failures, so the missing ones are added at the scrape that ends the gap.
struct ReturningPods {
    typealias Member = ReporterComparison.Member

    /// A gap of one series of failures.
    private struct Gap {
        /// The index of the series in the members.
        let member: Int
        let span: ClosedRange<Int64>
    }

    /// Identifies the series whose missing failures are computed together: those with the same edge and outcome.
    ///
    /// The outcome keeps client errors apart from failures.
    private struct Group: Hashable {
        var edge: Labels
        let outcome: Flow.Outcome

        init(of entry: SeriesSurvey.Entry) {
            (edge, outcome) = (entry.report.edge, entry.report.flow.outcome)
        }
    }

    /// A time span that covers gaps whose cells overlap or touch, and the failures in that span.
    ///
    /// The missing failures of these gaps are computed together, because ``ReporterComparison`` spreads the failures
    /// that it takes from another reporter over a whole cell.
    private struct Period {
        let span: ClosedRange<Int64>
        /// The failures that the pods report at the ends of their gaps.
        var reported = 0.0
        /// The failures that were taken from other reporters.
        var counted = 0.0

        /// The fraction of the reported failures that is not counted yet; nil if none are missing.
        var missingShare: Double? {
            reported - max(0, counted) > TrafficCounts.roundingError * max(1, reported)
                ? 1 - max(0, counted) / reported : nil
        }

        static func index(at time: Int64, in periods: [Period]) -> Int? {
            let index = periods.partitioningIndex(where: { $0.span.upperBound >= time })
            return index < periods.count && periods[index].span.lowerBound < time ? index : nil
        }
    }

    /// The bytes of memory charged for each gap of a series.
    private static let bytesPerGap = 160

    /// The times of the count, with cells that reach back to the start of the first gap.
    let times: CountingTimes
    /// The names of the workloads to which the pods belong.
    let callers: Set<ByteString>
    /// The gaps that end in the counted range, and the earlier gaps that overlap them.
    private let gaps: [Group: [Gap]]
    private let isSum: Bool
    private var reading: CounterReading

    /// Finds the gaps of the most preferred reporters; the result is nil if no series of failures has one.
    init?(
        among members: [Member],
        of measure: Measure,
        _ times: CountingTimes,
        in memory: MemoryAccount
    ) throws {
        let range = times.slots.range
        var gaps: [Group: [Gap]] = [:]
        for (index, (entry, growth)) in members.enumerated()
        where entry.isFailure && growth.shares == nil {
            for span in growth.replacedGaps where span.upperBound <= range.upperBound {
                try memory.charge(Self.bytesPerGap)
                gaps[Group(of: entry), default: []].append(Gap(member: index, span: span))
            }
        }
        gaps = gaps.compactMapValues { gaps in
            let counted = gaps.map(\.span).filter { $0.upperBound > range.lowerBound }
            return counted.map(\.lowerBound).min().map { start in
                gaps.filter { $0.span.upperBound > start }
            }
        }
        guard let start = gaps.values.joined().map(\.span.lowerBound).min() else { return nil }
        callers = Set(
            gaps.values.joined().map {
                ByteString(members[$0.member].entry.report.flow.caller.name)
            }
        )
        (self.times, self.gaps) = (times.comparing(since: start), gaps)
        (isSum, reading) = (measure == .durationSum, CounterReading(in: memory))
    }

    /// Sets the ``Growth/gapWeights`` of `members`, so that the missing failures count.
    ///
    /// - Parameter compared: The series of the ``callers``, with the shares that a comparison in ``times`` gives them.
    mutating func addMissingFailures(
        to members: inout [Member],
        beyond compared: [Member],
        check: () throws -> Void
    ) throws {
        let replacements = Dictionary(
            grouping: compared.filter { $0.entry.isFailure && $0.growth.shares != nil },
            by: { Group(of: $0.entry) }
        )
        let range = times.slots.range
        for (group, gaps) in gaps {
            let aliases = gaps.flatMap { members[$0.member].entry.report.aliases }
            let others = Set([group.edge] + aliases).sorted().flatMap { edge in
                var key = group
                key.edge = edge
                return replacements[key] ?? []
            }
            var periods = try periods(of: gaps, until: range.upperBound, members, others, check)
            // If a gap ends before this range, the count of an earlier range has already added its missing failures.
            // Subtract the failures of those gaps, so that they are not added again.
            let settled = gaps.filter { $0.span.upperBound <= range.lowerBound }
            for earlier in try self.periods(
                of: settled,
                until: range.lowerBound,
                members,
                others,
                check
            ) {
                guard let index = Period.index(at: earlier.span.upperBound, in: periods) else {
                    continue
                }
                periods[index].reported -= earlier.reported
                periods[index].counted -= min(earlier.reported, earlier.counted)
            }
            for gap in gaps where gap.span.upperBound > range.lowerBound {
                guard let index = Period.index(at: gap.span.upperBound, in: periods),
                    let weight = periods[index].missingShare
                else { continue }
                members[gap.member].growth.gapWeights[gap.span.upperBound] = weight
            }
        }
    }

    /// Joins `gaps` into periods that end by `end`, and adds up their failures.
    ///
    /// - Parameter others: The series of the reporters that have filled the gaps.
    private mutating func periods(
        of gaps: [Gap],
        until end: Int64,
        _ members: [Member],
        _ others: [Member],
        _ check: () throws -> Void
    ) throws -> [Period] {
        guard !gaps.isEmpty else { return [] }
        let cells = times.cells
        let spans = gaps.map { gap in
            // Another reporter reports the last events of a gap at its own next scrape, which may lie in a later cell.
            let delay = CountingTimes.usualDelay(interval: members[gap.member].growth.interval)
            let indices = cells.indices(
                in: gap.span.lowerBound...min(gap.span.upperBound + delay, end)
            )
            return cells.edges[max(0, indices.lowerBound)]...cells.edges[indices.upperBound]
        }
        var periods = Coverage(spans).spans.map { Period(span: $0) }
        for (index, gaps) in Dictionary(grouping: gaps, by: \.member).sorted(by: { $0.key < $1.key }
        ) {
            try check()
            var member = members[index]
            member.growth.gapWeights = [:]
            for gap in gaps { member.growth.gapWeights[gap.span.upperBound] = 1 }
            for (time, amount) in try increases(acrossGapsOf: member) {
                if let index = Period.index(at: time, in: periods) {
                    periods[index].reported += amount
                }
            }
        }
        for member in others {
            try check()
            try forEachCell(of: member) { time, amount in
                if let index = Period.index(at: time, in: periods) {
                    periods[index].counted += amount
                }
            }
        }
        return periods
    }

    /// The events of each gap that has an entry in ``Growth/gapWeights``, with the end time of the gap.
    private mutating func increases(acrossGapsOf member: Member) throws -> [(Int64, Double)] {
        try reading.readTotal(of: member.entry.instrument, within: times.samples)
        var increases: [(Int64, Double)] = []
        _ = member.growth.forEachSample(of: reading) { step in
            guard member.growth.gapWeights[step.point.time] != nil else { return }
            let amount = member.entry.amount(of: step, reading.histograms, isSum: isSum)
            increases.append((step.point.time, amount))
        }
        return increases
    }

    /// Calls `body` for each step of `member`, with the end time of the step's cell and the step's counted events.
    private mutating func forEachCell(of member: Member, _ body: (Int64, Double) -> Void) throws {
        try reading.readTotal(of: member.entry.instrument, within: times.samples)
        _ = member.growth.forEachStep(of: reading, in: times.cells) { cell, step in
            let amount = member.entry.amount(of: step, reading.histograms, isSum: isSum)
            body(times.cells.edges[cell + 1], max(0, amount))
        }
    }
}
