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

        /// The number of events between two samples or, if `isSum` is true, their total duration in seconds.
        func amount(of step: Growth.Step, _ histograms: [Histogram], isSum: Bool) -> Double {
            func value(_ point: Growth.Point) -> Double {
                isSum && point.histogram >= 0 ? histograms[Int(point.histogram)].sum : point.value
            }
            return step.weight * (value(step.point) - (step.base.map(value) ?? 0))
                / (isSum ? metric.unit : 1)
        }
    }

    /// The state shared by all series of an edge, which is a pair of caller and callee.
    private struct Edge {
        var coverage: [Int: Coverage] = [:]
        var interval: Int64 = 0
        /// The events counted from the ranks that have been processed so far.
        var activity: EdgeActivity?
    }

    private(set) var entries: [Entry] = []
    private(set) var births = Births()
    /// One flow for each edge (pair of caller and callee) on which a less preferred reporter has more events than were
    /// counted.
    private(set) var undercounted: [Flow] = []
    /// The times in which selected failures are ignored as retries, although their caller was not scraped.
    private(set) var doubtfulRetries = Coverage()
    private let selection: TrafficSelection
    private let times: CountingTimes
    private let memory: MemoryAccount
    private(set) var reading: CounterReading
    private var edges: [Labels: Edge] = [:]

    init(_ selection: TrafficSelection, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.selection, self.times, self.memory, reading) = (
            selection, times, memory, CounterReading(in: memory)
        )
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
            try read(instrument)
            guard let life = try Lifetime(reading, deleted: deleted, in: memory) else { continue }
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
    mutating func decide(check: () throws -> Void) throws -> [(entry: Entry, growth: Growth)] {
        births.finish(scrapes: times.scrapes)
        var decided: [(entry: Entry, growth: Growth)] = []
        for (rank, entries) in Dictionary(grouping: entries, by: \.rank).sorted(by: {
            $0.key < $1.key
        }) {
            for (edge, group) in Dictionary(grouping: entries, by: \.report.edge).sorted(by: {
                $0.key < $1.key
            }) {
                try check()
                var members = group.map { (entry: $0, growth: growth(of: $0)) }
                if let shares = try shares(of: members, on: edge, rank, check: check) {
                    guard shares.dropFirst().contains(where: { $0 > 0 }) else { continue }
                    for index in members.indices {
                        members[index].growth.shares = (times.cells, shares)
                    }
                }
                decided += members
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
        for (before, after) in zip(life.runs, life.runs.dropFirst()) {
            let middle = (before.upperBound + after.lowerBound) / 2
            if hasOtherReporter(than: entry, at: middle), !births.isScraped(target, at: middle) {
                growth.skip(before.upperBound...after.lowerBound)
            }
        }
        return growth
    }

    /// Whether another reporter of the same caller and callee as `entry` was being scraped at `time`.
    func hasOtherReporter(than entry: Entry, at time: Int64) -> Bool {
        edges[entry.report.edge]?.coverage.contains {
            $0.key != entry.rank && $0.value.contains(time)
        } == true
    }

    /// Returns the fraction of the events of `members` that the lower ranks of the same edge have not counted already.
    ///
    /// There is one fraction for each interval of ``CountingTimes/cells``. The result is nil if no lower rank has
    /// reported this edge, in which case all events count. This function also stores the events of `members`, for the
    /// comparison with higher ranks.
    private mutating func shares(
        of members: [(entry: Entry, growth: Growth)],
        on edge: Labels,
        _ rank: Int,
        check: () throws -> Void
    ) throws -> [Double]? {
        let earlier = edges[edge]?.activity
        let followed = Set([edge] + members.flatMap(\.entry.report.aliases)).filter {
            edges[$0]?.coverage.keys.contains { $0 > rank } == true
        }
        guard earlier != nil || !followed.isEmpty else { return nil }
        try memory.charge(max(1, followed.count) * times.cells.count * EdgeActivity.bytesPerCell)
        let reach = followed.union([edge]).compactMap { edges[$0]?.interval }.max() ?? 0
        let (cells, isSum) = (times.cells, selection.measure == .durationSum)
        var activity = EdgeActivity(cells)
        for (entry, growth) in members {
            try check()
            try read(entry.instrument)
            activity.coverage.add(entry.life.uninterruptedCoverage(interval: growth.interval))
            // Client errors count as failures here, because responses such as 429 are retried too.
            let (histograms, isFailure) = (
                reading.histograms, entry.report.flow.outcome != .success
            )
            _ = growth.forEachSample(of: reading) { step in
                guard case let amount = entry.amount(of: step, histograms, isSum: isSum), amount > 0
                else { return }
                activity.add(
                    amount,
                    isFailure: isFailure,
                    of: step,
                    in: cells,
                    reach: max(reach, growth.interval)
                )
            }
        }
        // Two proxies measure different durations and sizes for the same requests, so these get more tolerance.
        let tolerance = isSum || selection.measure == .tcpBytes ? 1.5 : 1.05
        let shares = earlier.map {
            activity.shares(
                beyond: $0,
                tolerance: tolerance,
                mayBeBypassed: members[0].entry.report.flow.reporter == "waypoint"
            )
        }
        if let earlier, let shares {
            let flows = members.map(\.entry.report.flow)
            noteUncounted(activity, of: flows, beyond: earlier, shares, reach: reach)
        }
        for edge in followed {
            var known = edges[edge]?.activity ?? EdgeActivity(cells)
            known.add(activity, shares: shares)
            edges[edge]?.activity = known
        }
        return shares
    }

    /// Records the events of a less preferred reporter that are not counted although they may be real.
    private mutating func noteUncounted(
        _ activity: EdgeActivity,
        of flows: [Flow],
        beyond earlier: EdgeActivity,
        _ shares: [Double],
        reach: Int64
    ) {
        if activity.hasUncountedExcess(over: earlier, shares: shares) {
            undercounted.append(flows[0])
        }
        let cells = activity.cellsWithDoubtfulRetries(
            beyond: earlier,
            shares: shares,
            in: times.cells,
            delay: CountingTimes.usualDelay(interval: reach)
        )
        guard !cells.isEmpty,
            flows.contains(where: {
                $0.outcome != .success && selection.matchers.allMatch($0.labels)
            })
        else { return }
        for cell in cells { doubtfulRetries.add(times.cells[cell]) }
    }

    private mutating func read(_ instrument: Instrument) throws {
        try reading.read(
            instrument.parts[instrument.parts.count - 1].replicas,
            of: instrument.source,
            within: times.samples
        )
    }
}
