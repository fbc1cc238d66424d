internal import MetricsModel
internal import PromQL

/// Decides how many of the events of each ``Instrument`` are counted.
///
/// That depends on whether the instrument's first value consists of new events, and on whether another reporter (such
/// as the proxy at the other end of a call) reports the same events.
struct SeriesSurvey {
    struct Entry {
        let instrument: Instrument
        let metric: StoredMetric
        let report: SeriesReport
        /// The order in which entries are processed: by ``SeriesReport/rank``, and then by the position of the metric
        /// in ``MetricKind/metrics(of:)``.
        let rank: Int
        let life: Lifetime

        var form: StoredMetric.Form { instrument.isOfDeltas ? .delta : metric.form }

        /// Whether the events are failures, and so may have been retried.
        ///
        /// Client errors count as failures here, because responses such as 429 are retried too.
        var isFailure: Bool { report.flow.outcome != .success }

        /// The number of events between two samples or, if `isSum` is true, their total duration in seconds.
        func amount(of step: Growth.Step, _ histograms: [Histogram], isSum: Bool) -> Double {
            func value(_ point: Growth.Point) -> Double {
                isSum && point.histogram >= 0 ? histograms[Int(point.histogram)].sum : point.value
            }
            return step.weight * (value(step.point) - (step.base.map(value) ?? 0))
                / (isSum ? metric.unit : 1)
        }
    }

    typealias Member = ReporterComparison.Member

    /// The state shared by all series of an edge, which is a pair of caller and callee.
    private struct Edge {
        var coverage: [Int: Coverage] = [:]
        var interval: Int64 = 0
    }

    private(set) var entries: [Entry] = []
    private(set) var births = Births()
    private(set) var pauses = TargetPauses()
    private(set) var comparison: ReporterComparison
    /// The times at which the comparison needs samples that block summaries may have omitted.
    ///
    /// See ``TrafficCounts/missedCutoffs``.
    private(set) var missedCutoffs: Set<Int64> = []
    private let selection: TrafficSelection
    private let times: CountingTimes
    private let memory: MemoryAccount
    private(set) var reading: CounterReading
    private var edges: [Labels: Edge] = [:]

    init(_ selection: TrafficSelection, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.selection, self.times, self.memory, reading) = (
            selection, times, memory, CounterReading(in: memory)
        )
        comparison = ReporterComparison(selection, times, in: memory)
    }

    /// - Parameter number: The index of `metric` in the list that ``MetricKind/metrics(of:)`` returns.
    mutating func add(
        _ source: any SeriesSource,
        of metric: StoredMetric,
        _ number: Int,
        check: () throws -> Void
    ) throws {
        let instruments = try Instrument.all(in: source, memory, check: check)
        let deleted = try times.removals.deletions.times(of: instruments, memory, check: check)
        for (instrument, deleted) in zip(instruments, deleted) {
            try check()
            try reading.readTotal(of: instrument, within: times.samples)
            guard var life = try Lifetime(reading, deleted: deleted, in: memory) else { continue }
            if metric.form == .counter, !instrument.isOfDeltas {
                try life.findPauses(in: reading, memory)
                pauses.add(life, of: instrument.target)
            }
            add(instrument, life, of: metric, number)
        }
    }

    private mutating func add(
        _ instrument: Instrument,
        _ life: Lifetime,
        of metric: StoredMetric,
        _ number: Int
    ) {
        births.add(life, of: instrument.target)
        guard var report = selection.kind.report(of: instrument.labels, for: selection.measure)
        else { return }
        if !metric.operation.isEmpty { report.flow.operation = metric.operation }
        if metric.isFailedPart || !metric.operation.isEmpty {
            report.edge = report.edge.setting("metric", to: metric.name)
            report.aliases = report.aliases.map { $0.setting("metric", to: metric.name) }
        }
        let rank = 100 * report.rank + number
        entries.append(
            Entry(instrument: instrument, metric: metric, report: report, rank: rank, life: life)
        )
        edges[report.edge, default: Edge()].coverage[rank, default: Coverage()].add(
            life.coverage(interval: 0)
        )
        if let interval = life.interval, interval > edges[report.edge]?.interval ?? 0 {
            edges[report.edge]?.interval = interval
        }
    }

    /// Returns the instruments whose events count at least in part, each with the ``Growth`` that counts them.
    mutating func decide(check: () throws -> Void) throws -> [Member] {
        births.finish(scrapes: times.scrapes)
        var comparison = comparison
        var decided = try compare(entries, with: &comparison, check: check)
        (self.comparison, missedCutoffs) = (comparison, comparison.missedCutoffs)
        guard var pods = try ReturningPods(among: decided, of: selection.measure, times, in: memory)
        else { return decided }
        // A gap may have begun before the counted range. Repeat the comparison from the start of the earliest gap, to
        // learn how many failures were taken from other reporters.
        comparison = ReporterComparison(selection, pods.times, in: memory)
        let repeated = entries.filter {
            pods.callers.contains(ByteString($0.report.flow.caller.name))
        }
        let compared = try compare(repeated, with: &comparison, check: check)
        try pods.addMissingFailures(to: &decided, beyond: compared, check: check)
        missedCutoffs.formUnion(comparison.missedCutoffs)
        missedCutoffs.formUnion(
            Set(pods.times.cells.edges).subtracting(times.cells.edges).subtracting(times.cutoffs)
        )
        return decided
    }

    private func compare(
        _ entries: [Entry],
        with comparison: inout ReporterComparison,
        check: () throws -> Void
    ) throws -> [Member] {
        var decided: [Member] = []
        for (rank, entries) in Dictionary(grouping: entries, by: \.rank).sorted(by: {
            $0.key < $1.key
        }) {
            for (edge, group) in Dictionary(grouping: entries, by: \.report.edge).sorted(by: {
                $0.key < $1.key
            }) {
                let members = try group.map {
                    try check()
                    return (entry: $0, growth: growth(of: $0))
                }
                let followed = Set([edge] + group.flatMap(\.report.aliases)).filter {
                    edges[$0]?.coverage.keys.contains { $0 > rank } == true
                }
                decided += try comparison.add(
                    members,
                    on: edge,
                    followedOn: followed,
                    reach: followed.union([edge]).compactMap { edges[$0]?.interval }.max() ?? 0,
                    check: check
                )
            }
        }
        return decided
    }

    private func growth(of entry: Entry) -> Growth {
        let (life, target) = (entry.life, entry.instrument.target)
        var growth = Growth(
            entry.form,
            of: life,
            part: entry.instrument.parts.count - 1,
            of: entry.instrument,
            births,
            times
        )
        growth.previousScrape = pauses.start(ofPauseEndingAt: life.start, on: target)
        func replaceIfFilled(_ gap: ClosedRange<Int64>) {
            let middle = (gap.lowerBound + gap.upperBound) / 2
            if hasOtherReporter(than: entry, at: middle), !births.isScraped(target, at: middle) {
                growth.replace(gap)
            }
        }
        // A proxy creates a series with its first event. If the first failure happens while the target is not scraped,
        // the series begins only at the end of that gap. Treat that gap like a gap within the series.
        if entry.isFailure, !growth.isBorn, life.firstValue > 0,
            let gap = births.gap(of: target, endingAt: life.start)
        {
            replaceIfFilled(gap)
        }
        for (before, after) in zip(life.runs, life.runs.dropFirst()) {
            replaceIfFilled(before.upperBound...after.lowerBound)
        }
        return growth
    }

    /// Whether another reporter of the same caller and callee as `entry` was being scraped at `time`.
    func hasOtherReporter(than entry: Entry, at time: Int64) -> Bool {
        edges[entry.report.edge]?.coverage.contains {
            $0.key != entry.rank && $0.value.contains(time)
        } == true
    }
}
