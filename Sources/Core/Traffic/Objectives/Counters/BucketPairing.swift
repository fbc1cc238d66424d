internal import MetricsModel
internal import PromQL

/// Pairs the total of each classic histogram with the bucket that holds its good or bad events.
///
/// The bucket is chosen for each span of time, because a release can change the buckets of a histogram, and relabelling
/// can drop some of them. If a total were compared with a bucket whose samples cover other times, the difference would
/// invent or hide bad events.
struct BucketPairing {
    typealias Entry = EventCounting.Entry

    /// The warnings about events that are not counted, each with the times that it applies to.
    private(set) var doubts: [ByteString: Coverage] = [:]
    /// Whether a bucket and its total have samples at different times.
    private(set) var hasChanges = false
    /// Whether any bucket belongs to a different metric from the indicator's total.
    ///
    /// Such a bucket is not paired here; see ``CounterPairing``.
    private(set) var hasSeparateTotal = false
    private let indicator: CounterIndicator
    private let times: CountingTimes
    private let memory: MemoryAccount
    private let life: (_ part: Int, Entry) throws -> Lifetime?

    static let missingBuckets: ByteString =
        "At times the buckets have no samples, and the events of these times are left out."
    static let missingTotal: ByteString =
        "At times a histogram has no total, and its events of these times are left out. If its bucket +Inf is dropped, use its _count as total, and one of its buckets as good or bad."

    /// - Parameter life: Reads the bucket with index `part` of a histogram, and returns its ``Lifetime``.
    init(
        _ indicator: CounterIndicator,
        _ times: CountingTimes,
        _ memory: MemoryAccount,
        life: @escaping (_ part: Int, Entry) throws -> Lifetime?
    ) {
        (self.indicator, self.times, self.memory, self.life) = (indicator, times, memory, life)
    }

    /// Returns the entries to count, each with the times in which it counts (``EventCounting/Entry/measured``).
    ///
    /// A histogram may get entries for several of its buckets, which count at different times.
    mutating func pair(
        totals: [Entry],
        buckets: [Entry],
        check: () throws -> Void
    ) throws -> [Entry] {
        try memory.charge(256 * (totals.count + buckets.count))
        var unpaired = Dictionary(buckets.map { ($0.instrument.labels, $0) }) { first, _ in first }
        let ofAnyBucket = Coverage(buckets.flatMap(\.life.sampled.spans))
        // `Instrument.labels` omits `le` and the HA replica labels, so matchers on these labels cannot be tested.
        let selector = indicator.part.matchers.filter {
            $0.name != "le" && !Instrument.replicaLabels.contains($0.name)
        }
        let filter = selector.filter { $0.name != Labels.metricName }
        var (entries, excluded, leftOut) = ([Entry](), [Entry](), [ClosedRange<Int64>]())
        for total in totals {
            try check()
            // Look for buckets under the total's own name first, because the name of a native histogram can end in
            // `_count` too.
            let own = total.instrument.labels
            let labels = unpaired[own] != nil ? own : own.replacingSuffix("_count", with: "_bucket")
            var measured = Coverage()
            if let bucket = unpaired.removeValue(forKey: labels) {
                entries += try layouts(of: bucket, beside: total, covering: &measured, check: check)
            } else if !filter.allMatch(labels) {
                excluded.append(total)
                continue
            } else if !selector.allMatch(labels) {
                // The total belongs to a different metric from the buckets, so its events may be in any of the buckets.
                measured = indicator.partKind == .good ? ofAnyBucket : total.life.sampled
            }
            let hasEvents = total.life.segments.contains { $0.last > 0 }
            let limited = hasEvents ? try limit(total, to: measured) : total
            if limited.measured != nil { leftOut += total.life.runs.flatMap(measured.gaps) }
            entries.append(limited)
        }
        entries += try limit(excluded: excluded, leftOut: leftOut, ofAnyBucket, check: check)
        for bucket in buckets where unpaired[bucket.instrument.labels] != nil {
            try check()
            if !needsTotal(bucket) {
                hasSeparateTotal = true
                entries.append(bucket)
            } else if !covers(Coverage(), bucket), !times.mayBeInTransit(bucket.life) {
                try addDoubt(Self.missingTotal, about: bucket, outside: Coverage())
            }
        }
        return entries
    }

    /// Limits the times in which the `excluded` totals are counted.
    ///
    /// A total is excluded if the bucket selector does not match its labels, so that it needs no bucket. An example is
    /// the total of failed requests. The totals that do need a bucket are not counted while no bucket has samples. The
    /// excluded totals must not be counted at those times either, or their events would be the only ones counted.
    ///
    /// - Parameters:
    ///   - leftOut: The times in which other totals do not count.
    ///   - ofAnyBucket: The times in which any bucket has samples.
    private mutating func limit(
        excluded: [Entry],
        leftOut: [ClosedRange<Int64>],
        _ ofAnyBucket: Coverage,
        check: () throws -> Void
    ) throws -> [Entry] {
        let withoutBuckets = Coverage(Coverage(leftOut).spans.flatMap(ofAnyBucket.gaps))
        let otherTimes = Coverage(
            withoutBuckets.gaps(within: times.samples.start...times.samples.end)
        )
        try memory.charge(32 * (leftOut.count + otherTimes.spans.count))
        let explained = Coverage(ofAnyBucket.spans + withoutBuckets.spans)
        var entries: [Entry] = []
        for total in excluded {
            try check()
            if indicator.partKind == .good, !covers(explained, total),
                !times.mayBeInTransit(total.life)
            {
                try addDoubt(EventCounting.noGoodSeries, about: total, outside: explained)
            }
            entries.append(try limit(total, to: otherTimes))
        }
        return entries
    }

    /// Whether the indicator's selector for totals would match the total of the histogram that `bucket` belongs to.
    private func needsTotal(_ bucket: Entry) -> Bool {
        let labels = bucket.instrument.labels
        return [labels, labels.replacingSuffix("_bucket", with: "_count")].contains {
            indicator.total.matchers.allMatch($0)
        }
    }

    /// Returns the total with only the events of the `measured` times.
    private mutating func limit(_ total: Entry, to measured: Coverage) throws -> Entry {
        guard !covers(measured, total) else { return total }
        if !times.mayBeInTransit(total.life) {
            hasChanges = true
            try addDoubt(Self.missingBuckets, about: total, outside: measured)
        }
        var total = total
        total.measured = measured
        return total
    }

    /// Chooses the buckets of one histogram that stand in for the indicator's bound, and returns an entry for each.
    ///
    /// Normally only the nearest bucket at or above the bound is chosen. At times when that bucket has no samples, a
    /// higher bucket is used.
    private mutating func layouts(
        of nearest: Entry,
        beside total: Entry,
        covering covered: inout Coverage,
        check: () throws -> Void
    ) throws -> [Entry] {
        if !covers(total.life.sampled, nearest) {
            hasChanges = true
            try addDoubt(Self.missingTotal, about: nearest, outside: total.life.sampled)
        }
        let parts = nearest.instrument.parts
        let lower = parts.indices.reversed().filter { parts[$0].bound < nearest.bound }
        let upper = Array(nearest.part..<parts.count)
        let chosen = try choose(among: upper, of: nearest, beside: total, &covered, check: check)
        return try chosen.map { part, life, times in
            var entry = nearest
            (entry.part, entry.life, entry.lowerParts) = (part, life, [])
            if !covers(times, entry) || !covers(times, total) { entry.measured = times }
            guard parts[part].bound > entry.bound else { return entry }
            var otherTimes = Coverage(times.gaps(within: .min ... .max))
            let below = try choose(
                among: lower,
                of: nearest,
                beside: total,
                &otherTimes,
                check: check
            )
            entry.lowerParts = below.map { ($0.part, $0.times) }
            return entry
        }
    }

    /// Chooses a bucket for each time at which `total` has samples: the first bucket in `parts` that has samples then.
    ///
    /// - Parameter covered: The times that need no bucket. This function adds the times of the chosen buckets to it.
    private mutating func choose(
        among parts: [Int],
        of nearest: Entry,
        beside total: Entry,
        _ covered: inout Coverage,
        check: () throws -> Void
    ) throws -> [(part: Int, life: Lifetime, times: Coverage)] {
        var chosen: [(part: Int, life: Lifetime, times: Coverage)] = []
        for part in parts {
            try check()
            guard
                let life = part == nearest.part ? nearest.life : try life(part, nearest)
            else { continue }
            let shared = total.life.shared(with: life)
            let times = Coverage(shared.spans.flatMap(covered.gaps))
            try memory.charge(256 + 32 * times.spans.count)
            if !times.isEmpty { chosen.append((part, life, times)) }
            covered.add(shared)
            if covers(covered, total) { break }
            hasChanges = true
        }
        return chosen
    }

    /// Adds the warning `text` for the times at which `entry` has samples outside `covered`.
    private mutating func addDoubt(
        _ text: ByteString,
        about entry: Entry,
        outside covered: Coverage
    ) throws {
        for run in entry.life.runs {
            for gap in covered.gaps(within: run.lowerBound - 1...run.upperBound) {
                try memory.charge(32)
                let span = gap.lowerBound < run.lowerBound ? gap : entry.life.scrapes(in: gap)
                doubts[text, default: Coverage()].add(span)
            }
        }
    }

    /// Whether `times` include all samples of `entry` that lie in the counted range.
    private func covers(_ times: Coverage, _ entry: Entry) -> Bool {
        let counted = self.times.slots.range.clamped(to: .min...entry.end)
        return entry.life.runs.allSatisfy { run in
            guard run.upperBound > counted.lowerBound, run.lowerBound <= counted.upperBound else {
                return true
            }
            let span = run.clamped(to: counted)
            return times.length(within: span) == span.length && times.contains(span.upperBound)
        }
    }
}

extension Labels {
    /// Returns the labels with `suffix` of the metric name replaced by `other`; unchanged if the name lacks `suffix`.
    fileprivate func replacingSuffix(_ suffix: String, with other: String) -> Labels {
        name.hasSuffix(suffix)
            ? setting(Labels.metricName, to: name.dropLast(suffix.count) + other) : self
    }
}
