internal import MetricsModel
internal import PromQL

/// The events of one flow in each slot.
struct FlowCounts: Sendable {
    /// See ``Flow/labels``.
    let labels: Labels
    var coverage = Coverage()
    /// The events in each slot, by histogram bucket; buckets without events have no entry.
    var rows: [Bucket: [Double]] = [:]

    /// The events in each slot, for a measure without buckets; empty if there are no events.
    var values: [Double] { rows[.whole] ?? [] }
}

/// The events of one measure, by flow and slot.
struct TrafficCounts: Sendable {
    let slots: Slots
    private(set) var flows: [FlowCounts] = []
    /// The times in which at least one of the counted series has samples.
    var sampled = Coverage()
    /// The longest scrape interval, in milliseconds.
    var interval: Int64 = 0
    /// For each warning in ``doubts``, the hours that it applies to.
    private var doubtedHours: [ByteString: Coverage] = [:]
    /// Whether the first value of some series was not counted, because its events may be older than the range.
    var hasUnexplainedBirths = false
    /// Whether an exact count has to read all buckets, and raw samples instead of block summaries.
    ///
    /// This is the case if the buckets of a histogram have changed, for example.
    var needsAllSamples = false
    /// The times at which the counting of a series had to start or stop, but for which only a block summary was read.
    ///
    /// The summary omits the samples around such a time, so the count is wrong. ``BirthCheck`` then reads the omitted
    /// samples and counts again.
    var missedCutoffs: Set<Int64> = []
    var newTargets = NewTargets()
    var newSeries = NewSeries()
    /// The targets whose series all stopped at once, so that only their `up` series shows whether they were still
    /// scraped.
    var vanishedTargets: Set<Labels> = []
    var ignoredExcess = IgnoredExcess()
    private var indexes: [Labels: Int] = [:]
    private let memory: MemoryAccount

    /// Counts below this value are floating-point residue from fractions and corrections that cancel out.
    static let roundingError = 1e-9
    /// The warning that earlier samples could not be read.
    ///
    /// The count does not fail in that case, so that alerts keep working while the store is unavailable.
    static let unreadPast: ByteString =
        "Earlier samples could not be read when this time was counted, so the counts may be too high or too low."

    init(_ slots: Slots, in memory: MemoryAccount) {
        (self.slots, self.memory) = (slots, memory.part())
    }

    /// Sentences that say why numbers may be wrong.
    var doubts: Set<ByteString> { Set(doubtedHours.keys) }

    subscript(labels: Labels) -> FlowCounts? { indexes[labels].map { flows[$0] } }

    /// Returns the index of a flow, which is added if it is new.
    mutating func flow(_ labels: Labels, covering coverage: Coverage) throws -> Int {
        let index = indexes[labels] ?? flows.count
        if index == flows.count {
            try memory.charge(1024 + 3 * labels.key.count)
            indexes[labels] = index
            flows.append(FlowCounts(labels: labels))
        }
        try memory.charge(16 * coverage.spans.count)
        flows[index].coverage.add(coverage)
        return index
    }

    /// - Parameter first: The index of the slot to which `values[0]` is added.
    mutating func add(
        _ values: [Double],
        to flow: Int,
        _ bucket: Bucket = .whole,
        from first: Int = 0
    ) throws {
        guard values.contains(where: { $0 != 0 }) else { return }
        try change(flow, bucket) { $0.add(values, from: first) }
    }

    mutating func change(_ flow: Int, _ bucket: Bucket, _ body: (inout [Double]) -> Void) throws {
        let count = slots.count
        if flows[flow].rows[bucket] == nil { try memory.charge(8 * count + 96) }
        body(&flows[flow].rows[bucket, default: Array(repeating: 0, count: count)])
    }

    /// Adds the counts of a part of the range.
    mutating func add(_ part: TrafficCounts) throws {
        let first = slots.indices(in: part.slots.range).lowerBound
        for counts in part.flows {
            let flow = try flow(counts.labels, covering: counts.coverage)
            for (bucket, values) in counts.rows {
                // Skip negative counts. They come from inconsistent series, such as a bucket that missed a reset.
                try change(flow, bucket) { row in
                    for (slot, value) in values.enumerated()
                    where value > Self.roundingError && value.isFinite {
                        row[first + slot] += value
                    }
                }
            }
        }
        sampled.add(part.sampled)
        interval = max(interval, part.interval)
        addDoubts(of: part)
    }

    /// Adds a doubt (a warning that counts may be wrong) about all slots.
    ///
    /// If these counts are later added to those of a longer range, the doubt still concerns only the hours of these
    /// slots.
    mutating func addDoubt(_ text: ByteString) { addDoubt(text, in: slots.range) }

    /// Adds a warning that the count of the events at `time` may be wrong.
    mutating func addDoubt(_ text: ByteString, at time: Int64) {
        addDoubt(text, in: time - 1...time)
    }

    /// Adds a warning that the counts in `span`, which excludes its start, may be wrong; an empty span adds nothing.
    mutating func addDoubt(_ text: ByteString, in span: ClosedRange<Int64>) {
        guard span.length > 0 else { return }
        let end = (span.upperBound - 1).roundedDown(to: Slots.hour) + Slots.hour
        doubtedHours[text, default: Coverage()].add(
            span.lowerBound.roundedDown(to: Slots.hour)...end
        )
    }

    mutating func addDoubts(of other: TrafficCounts) {
        for (text, hours) in other.doubtedHours {
            doubtedHours[text, default: Coverage()].add(hours)
        }
    }

    func hasDoubt(_ text: ByteString, in hour: ClosedRange<Int64>) -> Bool {
        doubtedHours[text]?.length(within: hour) ?? 0 > 0
    }
}

extension [Double] {
    mutating func add(_ values: [Double], from first: Int = 0) {
        for index in values.indices { self[first + index] += values[index] }
    }
}

extension Sequence<Double> {
    var sum: Double { reduce(0, +) }
}
