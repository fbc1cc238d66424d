internal import MetricsModel
internal import PromQL

/// The role of a flow's events in an error budget.
enum EventKind: String {
    case all
    case bad
    /// Events that count towards the total, and that are bad unless they are also counted as ``good``.
    ///
    /// The bad events are the tested events minus the good events. The two kinds are stored separately, because they
    /// may be scraped at different times.
    case tested
    case good
    /// Events that may be good or bad; they are not counted as bad.
    case uncertain
    /// The total events in the intervals that have no samples and count as outages; see ``SampleGaps``.
    case allInGap = "all_in_gap"
    /// The bad part of ``allInGap``.
    case badInGap = "bad_in_gap"

    static let label = "engram_events"

    init?(of flow: FlowCounts) { self.init(rawValue: flow.labels.first(of: Self.label)) }

    var isInGap: Bool { self == .allInGap || self == .badInGap }

    /// The amounts by which one event of this kind changes a budget's event counts.
    ///
    /// A ``tested`` event is first counted as bad, so a ``good`` event subtracts one from the bad events.
    var weights: Events {
        switch self {
        case .all, .allInGap: Events(all: 1)
        case .bad, .badInGap: Events(bad: 1)
        case .tested: Events(all: 1, bad: 1)
        case .good: Events(bad: -1)
        case .uncertain: Events(uncertain: 1)
        }
    }

    func labels(of budget: Labels) -> Labels { budget.setting(Self.label, to: rawValue) }
}

/// The event counts of one error budget in a span of time.
struct Events: Sendable {
    var all = 0.0
    var bad = 0.0
    var uncertain = 0.0

    /// The share of bad events; nil without events.
    var errorRatio: Double? { all > TrafficCounts.roundingError ? min(1, max(0, bad / all)) : nil }

    /// The counts that result if all uncertain events are bad.
    var atWorst: Events { Events(all: all, bad: bad + uncertain) }

    func adding(_ other: Events, times weight: Double = 1) -> Events {
        Events(
            all: all + weight * other.all,
            bad: bad + weight * other.bad,
            uncertain: uncertain + weight * other.uncertain
        )
    }
}

/// The events of an indicator, by budget and time.
struct EventCounts: Sendable {
    struct Budget: Sendable {
        /// The cumulative event counts at each edge of the slots.
        var sums: [Events]
        var coverage = Coverage()
        /// Whether some of the budget's events come from intervals without samples; see ``SampleGaps``.
        var countsGaps = false
    }

    static let maximumBudgets = 1000

    let slots: Slots
    private(set) var doubts: Set<ByteString>
    private(set) var budgets: [Labels: Budget] = [:]
    /// The memory size of the counts in bytes.
    private(set) var size = 0
    /// The memory account that is charged for the counts; nil if they are cached and outlive their request.
    var memory: MemoryAccount?

    init(_ counts: TrafficCounts, in memory: MemoryAccount) throws {
        try Self.checkSize(of: counts)
        (slots, doubts, self.memory) = (counts.slots, counts.doubts, memory.part())
        for flow in counts.flows {
            guard let kind = EventKind(of: flow) else { continue }
            let labels = flow.labels.setting(EventKind.label, to: "")
            if budgets[labels] == nil {
                let added = MemoryLayout<Events>.stride * slots.edges.count + labels.key.count + 256
                try self.memory?.charge(added)
                size += added
            }
            var budget =
                budgets.removeValue(forKey: labels)
                ?? Budget(sums: slots.edges.map { _ in Events() })
            let one = kind.weights
            if one.all > 0, !kind.isInGap { budget.coverage.add(flow.coverage) }
            var sum = 0.0
            for (slot, value) in flow.values.enumerated() {
                sum += value
                budget.sums[slot + 1] = budget.sums[slot + 1].adding(one, times: sum)
            }
            if kind.isInGap, sum > 0 {
                budget.countsGaps = true
                doubts.insert(SampleGaps.warning)
            }
            budgets[labels] = budget
        }
        let totals = budgets.values.map { $0.sums[counts.slots.count] }
        if totals.count > 1,
            totals.contains(where: { $0.all == 0 && abs($0.bad) > TrafficCounts.roundingError })
        {
            doubts.insert(
                "Some good or bad events belong to no budget with events. Check that both parts of the indicator have the same labels."
            )
        }
        // Drop empty budgets, such as the one without labels that `or vector(0)` creates in a query of bad events.
        budgets = budgets.filter {
            !$1.coverage.isEmpty || $1.sums[counts.slots.count].bad > 0
                || $1.sums[counts.slots.count].all > 0
        }
    }

    static func checkSize(of counts: TrafficCounts) throws {
        guard counts.flows.count > maximumBudgets,
            Set(counts.flows.map { $0.labels.setting(EventKind.label, to: "") }).count
                > maximumBudgets
        else { return }
        throw TrafficError(
            "the objective has more than \(maximumBudgets) budgets; group by fewer labels"
        )
    }

    /// Returns the events of the budget with `labels` in `span`, whose start is excluded and whose end is included.
    ///
    /// If `span` covers only part of a slot, the events of that slot count in proportion.
    func events(of labels: Labels, in span: ClosedRange<Int64>) -> Events {
        guard let sums = budgets[labels]?.sums else { return Events() }
        func sum(upTo time: Int64) -> Events {
            let slot = slots.slot(of: time + 1)
            guard (0..<slots.count).contains(slot) else { return sums[max(0, slot)] }
            let share = Double(time - slots.edges[slot]) / Double(slots[slot].length)
            return sums[slot].adding(sums[slot + 1].adding(sums[slot], times: -1), times: share)
        }
        return sum(upTo: span.upperBound).adding(sum(upTo: span.lowerBound), times: -1)
    }
}

extension TrafficCounts {
    mutating func add(
        _ values: [Double],
        as kind: EventKind,
        of budget: Labels = .empty,
        covering coverage: Coverage = Coverage()
    ) throws {
        let flow = try flow(kind.labels(of: budget), covering: coverage)
        try add(values, to: flow)
    }

    /// Adds event counts from samples; the value of each sample is the number of events in the ``Recording/interval``
    /// that ends at its timestamp.
    mutating func add(intervals: SampleColumns, as kind: EventKind, of budget: Labels) throws {
        let (slots, length) = (slots, Recording.interval)
        let sampled = Coverage(intervalEnds: kind.isInGap ? [] : intervals.timestamps)
        let flow = try flow(kind.labels(of: budget), covering: sampled)
        try change(flow, .whole) { slots.spread(intervals, length: length, into: &$0) }
    }

    /// Adds a warning that the indicator's bound lies inside the histogram bucket `bucket`, whose events may therefore
    /// be good or bad.
    ///
    /// Does nothing if the counts already have ten warnings.
    mutating func noteBound(_ bound: Double, in bucket: Bucket) {
        guard doubts.count < 10 else { return }
        let texts = [bound, bucket.lower, bucket.upper].map {
            $0.isFinite ? TrafficText.number($0, digits: 5) : FloatText.api($0)
        }
        addDoubt(
            ByteString(
                "The bound \(texts[0]) lies between the buckets \(texts[1]) and \(texts[2]), so the events between these may be good or bad."
            )
        )
    }
}
