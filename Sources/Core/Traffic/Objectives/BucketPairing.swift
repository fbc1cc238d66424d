internal import MetricsModel
internal import PromQL

/// Decides for each time which bucket of a classic histogram has the good events that belong to its total.
///
/// A release can change the buckets of a histogram, and relabelling can drop some of them. If a total were compared
/// with a bucket of other times, the difference would invent or hide bad events.
struct BucketPairing {
    typealias Entry = EventCounting.Entry

    /// The reasons why events are left out.
    private(set) var doubts: Set<ByteString> = []
    /// Whether a bucket and its total have samples at different times.
    private(set) var hasChanges = false
    private let indicator: CounterIndicator
    private let range: ClosedRange<Int64>
    private let memory: MemoryAccount
    private let life: (_ part: Int, Instrument) throws -> Lifetime?

    static let missingBuckets: ByteString =
        "At times the buckets have no samples, and the events of these times are left out."
    static let missingTotal: ByteString =
        "At times a histogram has no total, and its events of these times are left out. If its bucket +Inf is dropped, use its _count as total, and one of its buckets as good."

    /// - Parameter life: Reads one bucket of a histogram.
    init(
        _ indicator: CounterIndicator,
        in range: ClosedRange<Int64>,
        _ memory: MemoryAccount,
        life: @escaping (_ part: Int, Instrument) throws -> Lifetime?
    ) {
        (self.indicator, self.range, self.memory, self.life) = (indicator, range, memory, life)
    }

    /// Returns the entries with their ``EventCounting/Entry/measured`` times; a histogram may have several buckets.
    mutating func pair(
        totals: [Entry],
        buckets: [Entry],
        check: () throws -> Void
    ) throws -> [Entry] {
        try memory.charge(256 * (totals.count + buckets.count))
        var unpaired = Dictionary(buckets.map { ($0.instrument.labels, $0) }) { first, _ in first }
        let ofAnyBucket = Coverage(buckets.flatMap(\.life.sampled.spans))
        var entries: [Entry] = []
        for var total in totals {
            try check()
            let labels = total.instrument.labels.replacingSuffix("_count", with: "_bucket")
            var measured = Coverage()
            if let bucket = unpaired.removeValue(forKey: labels) {
                entries += try layouts(of: bucket, beside: total, covering: &measured, check: check)
            } else if !indicator.part.matchers.allMatch(labels) {
                // The good events come from other series, so a total without its own bucket is simply bad.
                measured = ofAnyBucket
            } else if !covers(measured, total) {
                hasChanges = true
            }
            if !covers(measured, total) {
                total.measured = measured
                doubts.insert(Self.missingBuckets)
            }
            entries.append(total)
        }
        for bucket in buckets where unpaired[bucket.instrument.labels] != nil {
            try check()
            let labels = bucket.instrument.labels
            let needsTotal = [labels, labels.replacingSuffix("_bucket", with: "_count")].contains {
                indicator.total.matchers.allMatch($0)
            }
            if !needsTotal {
                entries.append(bucket)
            } else if !covers(Coverage(), bucket) {
                doubts.insert(Self.missingTotal)
            }
        }
        return entries
    }

    /// Returns the nearest bucket at or above the bound, and higher ones for the times in which it has no samples.
    private mutating func layouts(
        of nearest: Entry,
        beside total: Entry,
        covering covered: inout Coverage,
        check: () throws -> Void
    ) throws -> [Entry] {
        if !covers(total.life.sampled, nearest) {
            hasChanges = true
            doubts.insert(Self.missingTotal)
        }
        let parts = nearest.instrument.parts
        let lower = parts.indices.reversed().filter { parts[$0].bound < nearest.bound }
        let upper = Array(nearest.part..<parts.count)
        return try choose(among: upper, of: nearest, beside: total, &covered, check: check).map {
            part,
            life,
            times in
            var entry = nearest
            (entry.part, entry.life, entry.lowerParts) = (part, life, [])
            if !covers(times, entry) || !covers(times, total) { entry.measured = times }
            guard parts[part].bound > entry.bound else { return entry }
            var otherTimes = Coverage(times.gaps(within: .min ... .max))
            entry.lowerParts = try choose(
                among: lower,
                of: nearest,
                beside: total,
                &otherTimes,
                check: check
            )
            .map { ($0.part, $0.times) }
            return entry
        }
    }

    /// Gives each time of a total that is not covered yet to the first of some buckets that has samples then.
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
                let life = part == nearest.part ? nearest.life : try life(part, nearest.instrument)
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

    /// Whether `times` include all samples of an entry that are counted.
    private func covers(_ times: Coverage, _ entry: Entry) -> Bool {
        let counted = range.clamped(to: .min...entry.end)
        return entry.life.runs.lazy.map { $0.clamped(to: counted) }.allSatisfy {
            times.length(within: $0) == $0.length
        }
    }
}

extension Lifetime {
    /// The tolerance for the time of a scrape, in milliseconds.
    private var margin: Int64 { (interval ?? Slots.minute) / 2 }

    fileprivate var sampled: Coverage {
        Coverage(runs.map { $0.lowerBound - margin...$0.upperBound + margin })
    }

    /// The times of the samples at which two series of one process report the events of the same span.
    ///
    /// If one series begins while the other continues, its first sample is excluded, because it may hold older events.
    fileprivate func shared(with other: Lifetime) -> Coverage {
        var shared = Coverage()
        for run in runs {
            let first = other.runs.partitioningIndex(where: {
                $0.upperBound >= run.lowerBound - margin
            })
            for second in other.runs[first...].prefix(while: {
                $0.lowerBound <= run.upperBound + margin
            }) {
                let (earlier, later) = (
                    min(run.lowerBound, second.lowerBound), max(run.lowerBound, second.lowerBound)
                )
                let start = later - earlier <= margin ? earlier - margin : later + margin
                let end = min(run.upperBound, second.upperBound) + margin
                if start < end { shared.add(start...end) }
            }
        }
        return shared
    }
}

extension Labels {
    /// The labels with another suffix of the metric name, if the name has the given one.
    fileprivate func replacingSuffix(_ suffix: String, with other: String) -> Labels {
        name.hasSuffix(suffix)
            ? setting(Labels.metricName, to: name.dropLast(suffix.count) + other) : self
    }
}
