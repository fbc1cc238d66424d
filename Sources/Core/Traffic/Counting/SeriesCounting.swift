internal import MetricsModel
internal import PromQL

/// Counts a measure from the series that proxies and applications have sent.
struct SeriesCounting {
    private typealias Entry = SeriesSurvey.Entry

    private static let missingCallers: ByteString =
        "The samples of some proxies are missing or late, so the reports of other proxies replace them. The counts are approximate, and failures that were retried may count too."
    private static let missingBuckets: ByteString =
        "At times a histogram lacks the bucket +Inf or other buckets, so some requests are missing from the durations or sizes."

    private let selection: TrafficSelection
    private let times: CountingTimes
    private let memory: MemoryAccount
    private var counts: TrafficCounts
    private var reading: CounterReading
    /// The events per slot of the series that was read last; `rowBelow` holds the same for the next lower bucket.
    private var row: [Double]
    private var rowBelow: [Double]

    init(_ selection: TrafficSelection, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.selection, self.times, self.memory) = (selection, times, memory)
        let slots = times.slots
        counts = TrafficCounts(slots, in: memory)
        reading = CounterReading(in: memory)
        row = Array(repeating: 0, count: slots.count)
        rowBelow = row
    }

    /// The warning about times in which pods were running without being scraped.
    static func unscraped(_ measure: Measure) -> ByteString {
        measure.hasBuckets
            ? "Some pods were not scraped for a while, so the durations of their requests in that time may be missing or wrong."
            : "Some pods were not scraped from their start, across a restart, or for more than a day. Their counts of that time may be missing or wrong."
    }

    mutating func run(
        _ sources: [(StoredMetric, [any SeriesSource])],
        check: () throws -> Void
    ) throws -> TrafficCounts {
        var survey = SeriesSurvey(selection, times, in: memory)
        for (number, (metric, parts)) in sources.enumerated() {
            for source in parts { try survey.add(source, of: metric, number, check: check) }
        }
        let decided = try survey.decide(check: check)
        var stalled = StalledSeries(survey.births, times, in: memory)
        for (entry, growth) in decided {
            try check()
            try count(entry, growth, survey, check: check)
            if growth.form == .counter,
                let span = try stalled.missingTimes(of: entry.life, on: entry.instrument.target),
                selection.matchers.allMatch(entry.report.flow.labels)
            {
                counts.addDoubt(StalledSeries.warning, in: span)
            }
        }
        try notePauses(of: decided.lazy.map(\.entry), survey, check: check)
        counts.vanishedTargets.formUnion(stalled.silentTargets)
        counts.ignoredExcess = survey.comparison.ignoredExcess
        if !selection.measure.isSum, let flow = survey.comparison.undercounted.first {
            counts.addDoubt(
                ByteString(
                    "\(flow.callee.name) reports more \(selection.measure == .connections ? "connections" : "requests") than its caller \(flow.caller.name), and some of them are not counted. Check that all pods of the caller are scraped."
                )
            )
        }
        counts.missedCutoffs.formUnion(survey.missedCutoffs)
        if reading.hasSkippedValues || survey.reading.hasSkippedValues {
            counts.addDoubt(CounterReading.skippedValues)
        }
        var input = InputCheck()
        for entry in survey.entries where selection.measure == .requests && selection.kind == .istio
        {
            try check()
            input.add(entry.report, entry.instrument.labels, entry.life)
        }
        for doubt in input.doubts { counts.addDoubt(ByteString(doubt)) }
        return counts
    }

    private mutating func count(
        _ entry: Entry,
        _ growth: Growth,
        _ survey: SeriesSurvey,
        check: () throws -> Void
    ) throws {
        let (labels, range) = (entry.report.flow.labels, times.slots.range)
        let coverage = entry.life.coverage(interval: growth.interval)
        guard entry.life.start <= range.upperBound, coverage.length(within: range) > 0 else {
            return
        }
        if entry.metric.isFailedPart { return try countFailedPart(entry, growth, coverage) }
        guard selection.matchers.allMatch(labels) else { return }
        note(entry, growth, survey)
        let flow = try counts.flow(labels, covering: coverage)
        if entry.instrument.parts.count > 1 {
            return try countBuckets(entry, growth, flow, check: check)
        }
        try fillRow(entry.instrument.parts[0], of: entry, growth)
        if selection.measure.hasBuckets {
            if reading.histograms.isEmpty { noteMissingBuckets(of: entry) }
            try countNativeBuckets(entry, growth, flow)
        } else {
            try counts.add(row, to: flow)
        }
    }

    private mutating func notePauses(
        of entries: some Sequence<Entry>,
        _ survey: SeriesSurvey,
        check: () throws -> Void
    ) throws {
        var seen = Set<Labels>()
        for entry in entries where selection.matchers.allMatch(entry.report.flow.labels) {
            try check()
            guard case (true, let target) = seen.insert(entry.instrument.target) else { continue }
            let interval = survey.births.interval(of: target)
            for pause in survey.pauses.noticeablePauses(of: target, times, interval: interval) {
                counts.addDoubt(TargetPauses.warning, in: pause.clamped(to: times.slots.range))
            }
        }
    }

    private mutating func note(_ entry: Entry, _ growth: Growth, _ survey: SeriesSurvey) {
        let (life, births, range) = (entry.life, survey.births, TimeRange(after: times.slots.range))
        for run in life.runs { counts.sampled.add(run) }
        // The distance between the samples of a series of deltas is not its scrape interval, because the sender omits
        // the intervals without events.
        if growth.form != .delta { counts.interval = max(counts.interval, life.interval ?? 0) }
        if let doubt = entry.report.doubt { counts.addDoubt(ByteString(doubt)) }
        func isOnlyReporter(before time: Int64) -> Bool {
            !survey.hasOtherReporter(than: entry, at: time - CounterReading.longestPause)
        }
        for time in growth.omissions where range.contains(time) {
            counts.addDoubt(
                isOnlyReporter(before: time)
                    ? Self.unscraped(selection.measure) : Self.missingCallers,
                at: time
            )
        }
        for time in growth.afterDeletions where range.contains(time) {
            counts.addDoubt(DeletedSamples.warning, at: time)
        }
        if growth.hasVanishedTarget { counts.vanishedTargets.insert(entry.instrument.target) }
        guard growth.form == .counter, life.firstValue > 0, range.contains(life.start),
            !growth.afterDeletions.contains(life.start)
        else {
            return
        }
        if growth.isBorn || isOnlyReporter(before: life.start) {
            counts.newTargets.add(life, on: entry.instrument.target, births)
        }
        let endsGap = growth.gapWeights[life.start] != nil
        if growth.isBorn || endsGap {
            counts.newSeries.add(
                life,
                part: entry.instrument.parts.count - 1,
                of: entry.instrument,
                births,
                times,
                endsGap: endsGap
            )
        }
        guard !growth.isBorn, !selection.measure.hasBuckets else { return }
        counts.hasUnexplainedBirths = true
        if entry.report.flow.outcome == .failure, births.isWatched(at: life.start), !endsGap {
            counts.addDoubt(
                "Some pods had failures before they were first scraped. These may be old, and count only if the other side has seen them.",
                at: life.start
            )
        }
    }

    private mutating func fillRow(_ part: Instrument.Part, of entry: Entry, _ growth: Growth) throws
    {
        try reading.read(part.replicas, of: entry.instrument.source, within: times.samples)
        var row = exchange(&self.row, with: [])
        for slot in row.indices { row[slot] = 0 }
        let (isSum, histograms) = (selection.measure == .durationSum, reading.histograms)
        let isErratic = growth.forEachStep(of: reading, in: times.slots) {
            row[$0] += entry.amount(of: $1, histograms, isSum: isSum)
        }
        self.row = row
        if growth.endsAmongOmittedSamples(of: reading, in: times.slots) {
            counts.missedCutoffs.insert(growth.end)
        }
        for time in growth.possibleResets(of: reading, in: times.slots) {
            counts.addDoubt(HiddenResets.warning, at: time)
        }
        if growth.shares != nil {
            for slot in row.indices where row[slot] > 0 {
                counts.addDoubt(Self.missingCallers, at: times.slots[slot].upperBound)
            }
        }
        guard isErratic else { return }
        let doubt =
            growth.form == .sumOfCounters
            ? "A federated sum fell when a pod went, and the requests of that scrape are not counted. "
                + "Send Istio's own series by remote_write, and set limits.recordServices."
            : "Some counters fall without a restart, as if several pods or replicas shared a series, so their counts are wrong. "
                + "Keep the labels pod and instance, and give each Prometheus its prometheus_replica."
        counts.addDoubt(ByteString(doubt))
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

    /// Counts a classic histogram up to the last scrape for which all its buckets have a sample.
    ///
    /// The buckets of one scrape arrive in different write requests, so the newest scrape may be incomplete.
    private mutating func countBuckets(
        _ entry: Entry,
        _ growth: Growth,
        _ flow: Int,
        check: () throws -> Void
    ) throws {
        var (growth, rows) = (growth, [(Bucket, [Double])]())
        growth.end = entry.life.span.upperBound
        var newest = growth.end
        let held = memory.part()
        if entry.instrument.parts.last?.bound != .infinity { noteMissingBuckets(of: entry) }
        var gaps = BucketGaps(of: entry.instrument, entry.life, times, held)
        for _ in 0..<2 {
            var (lower, complete) = (0.0, growth.end)
            rows = []
            for slot in rowBelow.indices { rowBelow[slot] = 0 }
            for part in entry.instrument.parts {
                try check()
                try fillRow(part, of: entry, growth)
                guard let first = reading.points.first?.time, let last = reading.points.last?.time
                else { continue }
                if gaps.isLongerThanTotal(first...last) { noteMissingBuckets(of: entry) }
                // Skip a bucket whose series is missing for a part of the time. Otherwise its requests would count in
                // this bucket at some times, and in the next higher bucket at other times.
                guard !gaps.isShorterThanTotal(first...last), !gaps.hasEnded(reading),
                    try !gaps.hasGap(reading)
                else {
                    continue
                }
                (complete, newest) = (min(complete, last), max(newest, last))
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
        if gaps.isUnusualCutoff(growth.end...newest) { noteMissingBuckets(of: entry) }
        for (bucket, values) in rows { try counts.add(values, to: flow, bucket) }
    }

    private mutating func noteMissingBuckets(of entry: Entry) {
        if !times.mayBeInTransit(entry.life) { counts.addDoubt(Self.missingBuckets) }
    }

    private mutating func countNativeBuckets(_ entry: Entry, _ growth: Growth, _ flow: Int) throws {
        let reading = reading
        _ = try growth.forEachStep(of: reading, in: times.slots) { slot, step in
            guard step.weight > 0, step.point.value != step.base?.value else { return }
            func add(_ histogram: Histogram, times weight: Double) throws {
                for bucket in histogram.buckets where bucket.count > 0 {
                    try counts.change(flow, Bucket(bucket, of: histogram, unit: entry.metric.unit))
                    { $0[slot] += weight * bucket.count }
                }
            }
            if let events = reading.eventsAcrossLayouts(of: step) {
                return try add(events, times: step.weight)
            }
            for case (let point?, let weight) in [
                (step.point, step.weight), (step.base, -step.weight),
            ] where point.histogram >= 0 {
                try add(reading.histograms[Int(point.histogram)], times: weight)
            }
        }
    }
}
