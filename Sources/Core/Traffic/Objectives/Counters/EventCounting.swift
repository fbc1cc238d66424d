internal import MetricsModel
internal import PromQL

/// Counts the events of a ``CounterIndicator`` in its series.
struct EventCounting {
    /// A counter, or one bucket of a histogram.
    struct Entry {
        let instrument: Instrument
        let target: Labels
        /// The times in which samples of the instrument were deleted.
        let deleted: Coverage
        var life: Lifetime
        var kind: EventKind
        let bound: Double
        /// The index in `instrument.parts` of the lowest bucket that has all observations up to ``bound``.
        var part: Int
        /// The nearest bucket below ``bound``, with the times in which it is used.
        ///
        /// There are several entries if the histogram's buckets change over time. Observations that lie in ``part`` but
        /// not in the lower bucket may be either above or below the bound.
        var lowerParts: [(part: Int, times: Coverage?)]
        /// The time after which the samples of this entry are ignored.
        var end = Int64.max
        /// The times of the samples that count; nil if all do.
        var measured: Coverage?

        /// The labels that a total shares with its series of good or bad events.
        var pairLabels: Labels { instrument.labels.setting(Labels.metricName, to: "") }
    }

    private let indicator: CounterIndicator
    private let times: CountingTimes
    private let memory: MemoryAccount
    private let grouping: LabelNameSet
    private var counts: TrafficCounts
    private var reading: CounterReading
    private var births = Births()
    private var row: [Double]
    /// Whether events are spread over the time between two scrapes; see ``SeparateScrapes``.
    private var spreadsEvents = false

    static let unscraped: ByteString =
        "Some targets were not scraped from their start, across a restart, or for more than a day. The events of their next sample may be old, so the counts may be wrong."
    static let noGoodSeries: ByteString =
        "At times no series of good events exists, so all events count as bad."
    private static let severalBuckets: ByteString =
        "The selector of good or bad events matches several buckets of a histogram, and only the highest one counts. Choose one bucket with the label le."
    /// The bytes of memory charged for the copies of one entry, excluding its labels.
    ///
    /// The copies are held in the tables that pair totals with good or bad events.
    private static let pairingSize = 2 * MemoryLayout<Entry>.stride
    /// The names of the HA replica labels, except the name `replica`, which applications use for other purposes.
    private static let replicaLabels = Instrument.replicaLabels.filter { $0 != "replica" }

    init(_ indicator: CounterIndicator, _ times: CountingTimes, in memory: MemoryAccount) {
        (self.indicator, self.times, self.memory) = (indicator, times, memory)
        grouping = LabelNameSet(indicator.grouping.filter { $0 != Labels.metricName })
        (counts, reading) = (TrafficCounts(times.slots, in: memory), CounterReading(in: memory))
        row = Array(repeating: 0, count: times.slots.count)
    }

    mutating func run(
        total: any SeriesSource,
        part: any SeriesSource,
        check: () throws -> Void
    ) throws -> TrafficCounts {
        let isGood = indicator.partKind == .good
        var all = try survey(total, indicator.total, as: isGood ? .tested : .all, check: check)
        var parts =
            try indicator.partFilter.map { filter in
                all.filter { filter.allMatch($0.instrument.labels) }
            }
            ?? survey(part, indicator.part, as: indicator.partKind, check: check)
        for index in parts.indices { parts[index].kind = indicator.partKind }
        births.finish(scrapes: times.scrapes)
        if isGood || indicator.partFilter == nil {
            try memory.charge(
                [all, parts].joined().reduce(0) {
                    $0 + Self.pairingSize + 4 * $1.instrument.labels.key.count
                }
            )
        }
        spreadsEvents =
            isGood && indicator.partFilter == nil
            && SeparateScrapes.exist(totals: all, good: parts, births)
        if spreadsEvents { counts.addDoubt(SeparateScrapes.warning) }
        if isGood || indicator.hasBucket {
            let cutoffs = ScrapeCutoffs(
                of: all + parts,
                joinsTargets: spreadsEvents,
                in: indicator,
                births,
                times
            )
            for index in all.indices { all[index].end = cutoffs.end(of: all[index]) }
            for index in parts.indices { parts[index].end = cutoffs.end(of: parts[index]) }
            addDoubt(ScrapeCutoffs.warning, in: cutoffs.lags)
        }
        var entries = all + parts
        if indicator.hasBucket {
            entries = try pair(totals: all, buckets: parts, check: check)
        } else if isGood, parts.isEmpty, !all.isEmpty {
            addDoubt(Self.noGoodSeries, in: all.flatMap(\.life.scrapedSpans))
        } else if indicator.partFilter == nil, !parts.isEmpty {
            try noteMissingCounters(totals: all, parts: parts, check: check)
        }
        try noteStalledSeries(among: all, check: check)
        for entry in entries {
            try check()
            try count(entry)
        }
        if reading.hasSkippedValues { counts.addDoubt(CounterReading.skippedValues) }
        return counts
    }

    private mutating func survey(
        _ source: any SeriesSource,
        _ selector: CounterSelector,
        as kind: EventKind,
        check: () throws -> Void
    ) throws -> [Entry] {
        let bound = selector.bound ?? .infinity
        let all = try Instrument.all(in: source, joining: Self.replicaLabels, memory, check: check)
        let deleted = try times.removals.deletions.times(of: all, memory, check: check)
        return try zip(all, deleted).compactMap { instrument, deleted in
            try check()
            let (parts, target) = (instrument.parts, instrument.target)
            var part = min(parts.partitioningIndex(where: { $0.bound >= bound }), parts.count - 1)
            try reading.read(parts[part].replicas, of: source, within: times.samples)
            // Skip buckets without samples. The source can contain the series of a bucket that has ended, if its chunk
            // or its staleness marker lies in the range.
            while reading.points.isEmpty, part + 1 < parts.count {
                try check()
                part += 1
                try reading.read(parts[part].replicas, of: source, within: times.samples)
            }
            guard var life = try Lifetime(reading, deleted: deleted, in: memory) else { return nil }
            if indicator.hasBucket { try life.findPauses(in: reading, memory) }
            births.add(life, of: target)
            if selector.bound == nil, parts.count > 1, kind == indicator.partKind {
                counts.addDoubt(Self.severalBuckets)
            }
            if bound == .infinity, selector.bound != nil, parts[part].bound < bound {
                if !times.mayBeInTransit(life) {
                    addDoubt(BucketPairing.missingTotal, in: life.scrapedSpans)
                }
                return nil
            }
            return Entry(
                instrument: instrument,
                target: target,
                deleted: deleted,
                life: life,
                kind: kind,
                bound: bound,
                part: part,
                lowerParts: part > 0 ? [(part - 1, nil)] : []
            )
        }
    }

    private mutating func pair(
        totals: [Entry],
        buckets: [Entry],
        check: () throws -> Void
    ) throws -> [Entry] {
        var reading = CounterReading(in: memory)
        var pairing = BucketPairing(indicator, times, memory) {
            [times, memory] part, entry in
            let instrument = entry.instrument
            try reading.read(
                instrument.parts[part].replicas,
                of: instrument.source,
                within: times.samples
            )
            var life = try Lifetime(reading, deleted: entry.deleted, in: memory)
            try life?.findPauses(in: reading, memory)
            return life
        }
        let entries = try pairing.pair(totals: totals, buckets: buckets, check: check)
        for (text, doubted) in pairing.doubts { addDoubt(text, in: doubted.spans) }
        counts.needsAllSamples = pairing.hasChanges
        if pairing.hasSeparateTotal {
            let totals = entries.filter { $0.kind != indicator.partKind }
            try noteMissingCounters(totals: totals, parts: buckets, check: check)
        }
        return entries
    }

    /// Warns about the times in which totals lack their counter of good or bad events, or such a counter lacks its
    /// total.
    private mutating func noteMissingCounters(
        totals: [Entry],
        parts: [Entry],
        check: () throws -> Void
    ) throws {
        let missing = try MissingCounters(
            totals: totals,
            parts: parts,
            of: indicator,
            births,
            times,
            memory,
            check: check
        )
        for span in missing.afterEnds { counts.addDoubt(MissingCounters.ended, in: span) }
        for (entry, warning) in missing.unpaired {
            try check()
            try fillRow(entry, entry.part, growth(of: entry)) { _ in true }
            for slot in row.indices where row[slot] > 0 {
                counts.addDoubt(warning, in: times.slots[slot])
            }
        }
        // A count of a long range reads block summaries, which do not show exactly when a counter had its last event.
        // If that count warns about missing counters, repeat it with all samples.
        if times.slots.range.length > TrafficCounter.shortRange,
            !counts.doubts.isDisjoint(with: MissingCounters.warnings)
        {
            counts.needsAllSamples = true
        }
    }

    private mutating func noteStalledSeries(among totals: [Entry], check: () throws -> Void) throws
    {
        var stalled = StalledSeries(births, times, in: memory)
        for total in totals where !total.instrument.isOfDeltas {
            try check()
            if let span = try stalled.missingTimes(of: total.life, on: total.target) {
                counts.addDoubt(StalledSeries.warning, in: span)
            }
        }
        counts.vanishedTargets.formUnion(stalled.silentTargets)
    }

    private mutating func addDoubt(_ text: ByteString, in spans: [ClosedRange<Int64>]) {
        for span in spans { counts.addDoubt(text, in: span.clamped(to: times.slots.range)) }
    }

    private func growth(of entry: Entry) -> Growth {
        var growth = Growth(
            entry.instrument.isOfDeltas ? .delta : .counter,
            of: entry.life,
            part: entry.part,
            of: entry.instrument,
            births,
            times
        )
        growth.end =
            entry.end == .max || spreadsEvents ? entry.end : entry.end + entry.life.timeTolerance
        growth.limit(to: entry.measured)
        return growth
    }

    private mutating func count(_ entry: Entry) throws {
        let (life, parts, bound) = (entry.life, entry.instrument.parts, entry.bound)
        var growth = growth(of: entry)
        let (budget, coverage) = (
            entry.instrument.labels.keeping(grouping), life.coverage(interval: growth.interval)
        )
        guard life.start <= times.slots.range.upperBound,
            coverage.length(within: times.slots.range) > 0
        else { return }
        try fillRow(entry, entry.part, growth) { $0.lower < bound || $0.upper <= bound }
        try counts.add(
            row,
            as: entry.kind,
            of: budget,
            covering: entry.kind == .bad || entry.kind == .good ? Coverage() : coverage
        )
        try noteBirth(of: entry, growth, budget)
        if parts[entry.part].bound < bound, bound.isFinite, !times.mayBeInTransit(life) {
            counts.noteBound(bound, in: Bucket(lower: parts[entry.part].bound, upper: .infinity))
        }
        guard parts[entry.part].bound > bound else { return }
        var between = Bucket(
            lower: entry.lowerParts.first.map { parts[$0.part].bound } ?? 0,
            upper: parts[entry.part].bound
        )
        if !reading.histograms.isEmpty {
            try fillRow(entry, entry.part, growth) { bucket in
                guard bucket.lower < bound, bound < bucket.upper else { return false }
                between = Bucket(lower: bucket.lower, upper: bucket.upper)
                return true
            }
        }
        for (part, times) in entry.lowerParts {
            let upper = row
            growth.limit(to: times)
            try fillRow(entry, part, growth) { _ in true }
            for slot in row.indices { row[slot] = upper[slot] - row[slot] }
        }
        guard row.sum > 0 else { return }
        try counts.add(row, as: .uncertain, of: budget)
        counts.noteBound(bound, in: between)
        // The uncertain events have already been counted as bad. Subtract them again, so that the budget shows the best
        // case.
        if entry.kind == .bad { try counts.add(row.map(-), as: .bad, of: budget) }
    }

    /// Sets ``row`` to the events of a series in each slot.
    ///
    /// - Parameter isCounted: Returns whether a bucket of a native histogram is counted.
    private mutating func fillRow(
        _ entry: Entry,
        _ part: Int,
        _ growth: Growth,
        isCounted: (HistogramBucket) -> Bool
    ) throws {
        try reading.read(
            entry.instrument.parts[part].replicas,
            of: entry.instrument.source,
            within: times.samples
        )
        var row = exchange(&self.row, with: [])
        for slot in row.indices { row[slot] = 0 }
        let reading = reading
        func selected(_ histogram: Histogram) -> Double {
            histogram.buckets.reduce(0) { isCounted($1) ? $0 + $1.count : $0 }
        }
        func value(_ point: Growth.Point) -> Double {
            guard point.histogram >= 0, entry.bound.isFinite else { return point.value }
            return selected(reading.histograms[Int(point.histogram)])
        }
        func add(to slot: Int, _ step: Growth.Step) {
            if let events = reading.eventsAcrossLayouts(of: step) {
                row[slot] += step.weight * (entry.bound.isFinite ? selected(events) : events.count)
            } else {
                row[slot] += step.weight * (value(step.point) - (step.base.map(value) ?? 0))
            }
        }
        let isErratic =
            spreadsEvents
            ? growth.forEachSpreadStep(of: reading, in: times.slots, add)
            : growth.forEachStep(of: reading, in: times.slots, add)
        self.row = row
        if growth.endsAmongOmittedSamples(of: reading, in: times.slots) {
            counts.missedCutoffs.insert(growth.end)
        }
        for time in growth.possibleResets(of: reading, in: times.slots) {
            counts.addDoubt(HiddenResets.warning, at: time)
        }
        if isErratic {
            counts.addDoubt(
                "Some series fall without a restart, as gauges or series that several pods share do, so their counts are wrong."
            )
        }
    }

    /// Adds warnings for events that were not counted because they may be much older than the sample that includes
    /// them.
    ///
    /// If the entry's series or target seems to be new, this method also registers it for a later lookup of its earlier
    /// samples.
    private mutating func noteBirth(of entry: Entry, _ growth: Growth, _ budget: Labels) throws {
        let (life, range) = (entry.life, TimeRange(after: times.slots.range))
        func isCounted(_ time: Int64) -> Bool {
            range.contains(time) && entry.measured?.contains(time) != false
        }
        for time in growth.omissions where isCounted(time) {
            counts.addDoubt(Self.unscraped, at: time)
        }
        for time in growth.afterDeletions where range.contains(time) {
            counts.addDoubt(DeletedSamples.warning, at: time)
        }
        if growth.hasVanishedTarget { counts.vanishedTargets.insert(entry.target) }
        guard growth.form == .counter, life.firstValue > 0, isCounted(life.start),
            !growth.afterDeletions.contains(life.start)
        else {
            return
        }
        counts.newTargets.add(life, on: entry.target, births)
        guard !growth.isBorn else {
            return counts.newSeries.add(life, part: entry.part, of: entry.instrument, births, times)
        }
        counts.hasUnexplainedBirths = true
        let isWatched = births.isWatched(at: life.start)
        guard entry.kind == .bad || entry.kind == .tested && isWatched else { return }
        counts.addDoubt(Self.unscraped, at: life.start)
        guard entry.kind == .bad, isWatched else { return }
        let flow = try counts.flow(EventKind.uncertain.labels(of: budget), covering: Coverage())
        try counts.add([life.firstValue], to: flow, from: times.slots.slot(of: life.start))
    }
}
