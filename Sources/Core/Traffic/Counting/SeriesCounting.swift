internal import MetricsModel
internal import PromQL

/// Counts a measure from the series that proxies and applications have sent.
///
/// A first pass finds when each instrument has samples, which decides whose report counts and which first values are new.
/// The second pass adds up the growth.
struct SeriesCounting {
    private struct Entry {
        let instrument: Instrument
        let metric: StoredMetric
        let report: SeriesReport
        /// The rank of the reporter, and then that of the metric.
        let rank: Int
        let life: Lifetime
    }

    private let selection: TrafficSelection
    private let range: TimeRange
    private let memory: MemoryAccount
    private var counts: TrafficCounts
    private var reading: CounterReading
    private var entries: [Entry] = []
    private var births = Births()
    /// The events of the last series in each slot, and those of the bucket below it.
    private var row: [Double]
    private var rowBelow: [Double]

    /// The samples that are needed for some slots: earlier ones tell what is new, and later ones who else reports.
    static func range(for slots: Slots) -> TimeRange {
        TimeRange(
            start: slots.range.lowerBound - CounterReading.longestPause,
            end: slots.range.upperBound + 11 * Slots.minute
        )
    }

    init(_ selection: TrafficSelection, _ slots: Slots, in memory: MemoryAccount) {
        (self.selection, range, self.memory) = (selection, Self.range(for: slots), memory)
        counts = TrafficCounts(slots, in: memory)
        reading = CounterReading(in: memory)
        row = Array(repeating: 0, count: slots.count)
        rowBelow = row
    }

    mutating func run(
        _ sources: [(StoredMetric, [any SeriesSource])],
        check: () throws -> Void
    ) throws -> TrafficCounts {
        for (number, (metric, parts)) in sources.enumerated() {
            for instrument in try parts.flatMap({ try Instrument.all(in: $0, memory, check: check) }
            ) {
                try check()
                try survey(instrument, of: metric, number)
            }
        }
        let birthTimes = births.times()
        var (covered, input) = ([Labels: Coverage](), InputCheck())
        for (_, entries) in Dictionary(grouping: entries, by: \.rank).sorted(by: { $0.key < $1.key }
        ) {
            let hidden = covered
            for entry in entries {
                try check()
                let (report, target) = (entry.report, entry.instrument.target)
                let coverage = entry.life.coverage(interval: births.interval(of: target))
                covered[report.edge, default: Coverage()].add(coverage)
                if let host = report.edgeOfHost, hidden[report.edge] == nil {
                    covered[host, default: Coverage()].add(coverage)
                }
                if selection.measure == .requests, selection.kind == .istio {
                    input.add(report, entry.instrument.labels, entry.life)
                }
                let growth = Growth(
                    slots: counts.slots,
                    form: entry.instrument.isOfDeltas ? .delta : entry.metric.form,
                    births: birthTimes[target] ?? Coverage(),
                    hidden: hidden[report.edge] ?? Coverage()
                )
                try count(entry, growth, coverage, check: check)
            }
        }
        counts.doubts.formUnion(input.doubts.map { ByteString($0) })
        return counts
    }

    private mutating func survey(
        _ instrument: Instrument,
        of metric: StoredMetric,
        _ number: Int
    ) throws {
        try reading.read(
            instrument.parts[instrument.parts.count - 1].replicas,
            of: instrument.source,
            within: range
        )
        guard let life = Lifetime(reading) else { return }
        try memory.charge(64 * life.runs.count)
        births.add(life, of: instrument.target)
        guard var report = selection.kind.report(of: instrument.labels, for: selection.measure)
        else { return }
        if !metric.operation.isEmpty { report.flow.operation = metric.operation }
        if metric.isFailedPart || !metric.operation.isEmpty {
            report.edge = report.edge.setting("metric", to: metric.name)
            report.edgeOfHost = report.edgeOfHost?.setting("metric", to: metric.name)
        }
        entries.append(
            Entry(
                instrument: instrument,
                metric: metric,
                report: report,
                rank: 100 * report.rank + number,
                life: life
            )
        )
    }

    private mutating func count(
        _ entry: Entry,
        _ growth: Growth,
        _ coverage: Coverage,
        check: () throws -> Void
    ) throws {
        let (labels, times) = (entry.report.flow.labels, counts.slots.range)
        let isHidden = entry.life.runs.allSatisfy {
            growth.hidden.contains($0.lowerBound) && growth.hidden.length(within: $0) == $0.length
        }
        guard !isHidden, entry.life.start <= times.upperBound, coverage.length(within: times) > 0
        else { return }
        if entry.metric.isFailedPart { return try countFailedPart(entry, growth, coverage) }
        guard selection.matchers.allMatch(labels) else { return }
        note(entry, growth)
        let flow = try counts.flow(labels, covering: coverage)
        if entry.instrument.parts.count > 1 {
            return try countBuckets(entry, growth, flow, check: check)
        }
        try fillRow(entry.instrument.parts[0], of: entry, growth)
        if selection.measure.hasBuckets {
            try countNativeBuckets(entry, growth, flow)
        } else {
            try counts.add(row, to: flow)
        }
    }

    private mutating func note(_ entry: Entry, _ growth: Growth) {
        let life = entry.life
        for run in life.runs { counts.sampled.add(run) }
        // Senders of deltas leave out the intervals without events.
        if growth.form != .delta { counts.interval = max(counts.interval, life.interval ?? 0) }
        if let doubt = entry.report.doubt { counts.doubts.insert(ByteString(doubt)) }
        guard growth.form == .counter else { return }
        if life.interval == nil, life.runs.count > 2 {
            counts.doubts.insert(
                "Some series are scraped less than every 15 minutes, and are not counted. Lower their scrape_interval."
            )
        }
        guard life.firstValue > 0, life.start > counts.slots.range.lowerBound,
            !growth.births.contains(life.start)
        else { return }
        counts.hasUnexplainedBirths = true
        if entry.report.flow.outcome == .failure, births.isWatched(at: life.start) {
            counts.doubts.insert(
                "Some pods had failures before they were first scraped. These may be old, and are not counted."
            )
        }
    }

    private mutating func fillRow(_ part: Instrument.Part, of entry: Entry, _ growth: Growth) throws
    {
        try reading.read(part.replicas, of: entry.instrument.source, within: range)
        var row = exchange(&self.row, with: [])
        for slot in row.indices { row[slot] = 0 }
        let (isSum, histograms) = (selection.measure == .durationSum, reading.histograms)
        func value(_ point: Growth.Point) -> Double {
            guard isSum else { return point.value }
            return (point.histogram < 0 ? point.value : histograms[Int(point.histogram)].sum)
                / entry.metric.unit
        }
        let hasFallen = growth.forEachStep(of: reading) {
            row[$0.slot] += $0.weight * (value($0.point) - ($0.base.map(value) ?? 0))
        }
        self.row = row
        guard hasFallen else { return }
        counts.doubts.insert(
            ByteString(
                "A federated sum fell when a pod went, and the requests of that scrape are not counted. "
                    + "Send Istio's own series by remote_write, and set limits.recordServices."
            )
        )
    }

    private mutating func countFailedPart(
        _ entry: Entry,
        _ growth: Growth,
        _ coverage: Coverage
    ) throws {
        try fillRow(entry.instrument.parts[0], of: entry, growth)
        var flow = entry.report.flow
        for (outcome, sign) in [(Flow.Outcome.failure, 1.0), (.success, -1)] {
            flow.outcome = outcome
            guard selection.matchers.allMatch(flow.labels) else { continue }
            let index = try counts.flow(flow.labels, covering: coverage)
            try counts.add(row.map { sign * $0 }, to: index)
        }
    }

    /// The buckets of a scrape arrive in different requests, so a scrape counts only once all of them have it.
    private mutating func countBuckets(
        _ entry: Entry,
        _ growth: Growth,
        _ flow: Int,
        check: () throws -> Void
    ) throws {
        var (growth, rows) = (growth, [(Bucket, [Double])]())
        growth.end = entry.life.runs[entry.life.runs.count - 1].upperBound
        let (newest, held) = (growth.end, memory.part())
        for _ in 0..<2 {
            var (lower, complete) = (0.0, growth.end)
            rows = []
            for slot in rowBelow.indices { rowBelow[slot] = 0 }
            for part in entry.instrument.parts {
                try check()
                try fillRow(part, of: entry, growth)
                // A bucket that was dropped long ago, or added later, would move its requests to the next one.
                guard let last = reading.points.last?.time,
                    newest - last <= CounterReading.longestPause,
                    reading.points[0].time - entry.life.start <= CounterReading.longestPause
                else { continue }
                complete = min(complete, last)
                if row != rowBelow {
                    try held.charge(8 * row.count)
                    rows.append(
                        (
                            Bucket(lower: lower, upper: part.bound / entry.metric.unit),
                            zip(row, rowBelow).map(-)
                        )
                    )
                }
                lower = part.bound / entry.metric.unit
                swap(&row, &rowBelow)
            }
            if exchange(&growth.end, with: complete) == complete { break }
        }
        for (bucket, values) in rows { try counts.add(values, to: flow, bucket) }
    }

    private mutating func countNativeBuckets(_ entry: Entry, _ growth: Growth, _ flow: Int) throws {
        let reading = reading
        _ = try growth.forEachStep(of: reading) { step in
            guard step.point.value != step.base?.value else { return }
            for case (let point?, let weight) in [
                (step.point, step.weight), (step.base, -step.weight),
            ] where point.histogram >= 0 {
                let histogram = reading.histograms[Int(point.histogram)]
                for bucket in histogram.buckets where bucket.count > 0 {
                    try counts.change(flow, Bucket(bucket, of: histogram, unit: entry.metric.unit))
                    { $0[step.slot] += weight * bucket.count }
                }
            }
        }
    }
}
