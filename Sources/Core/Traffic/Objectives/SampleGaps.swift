internal import MetricsModel
internal import PromQL

/// Collects the results that queries return for intervals without samples.
///
/// These results come from `absent` or from a default value. An interval without samples is counted only if its results
/// include bad events; it is then an outage. Other intervals without samples are ignored, because their good events
/// would lower the error ratio. The time before the first sample is not an outage.
struct SampleGaps {
    /// The ends of the intervals in which any selector other than a filter has samples; see ``QueryInput/isFilter``.
    private let sampled: Set<Int64>
    /// The time after which intervals without samples count, in milliseconds since the Unix epoch.
    private let start: Int64
    private let memory: MemoryAccount
    /// The events by budget and by the end of their interval.
    private var events: [Labels: [Int64: Events]] = [:]

    static let warning: ByteString =
        "The queries count times without samples as bad. These include times whose samples were deleted or have not arrived yet."

    /// - Parameter hasBegun: Whether the selectors already had samples before the first interval.
    init(sampled: Set<Int64>, hasBegun: Bool, in memory: MemoryAccount) {
        (self.sampled, self.memory) = (sampled, memory)
        start = hasBegun ? .min : sampled.min() ?? .max
    }

    /// Stores the results of the intervals without samples, and returns the results of the other intervals.
    mutating func take(
        from results: SampleColumns,
        as kind: EventKind,
        of budget: Labels
    ) throws -> SampleColumns {
        var others = SampleColumns()
        for (time, value) in zip(results.timestamps, results.values) {
            if sampled.contains(time) {
                others.append(timestamp: time, value: value, start: 0)
            } else if time > start, value > 0 {
                try memory.charge(96)
                let known = events[budget]?[time] ?? Events()
                events[budget, default: [:]][time] = known.adding(kind.weights, times: value)
            }
        }
        return others
    }

    func addOutages(to counts: inout TrafficCounts) throws {
        for (budget, events) in events {
            let outages = events.filter { $1.bad > TrafficCounts.roundingError }.sorted {
                $0.key < $1.key
            }
            guard !outages.isEmpty else { continue }
            let times = outages.map(\.key)
            let all = SampleColumns(timestamps: times, values: outages.map(\.value.all))
            let bad = SampleColumns(timestamps: times, values: outages.map(\.value.bad))
            try counts.add(intervals: all, as: .allInGap, of: budget)
            try counts.add(intervals: bad, as: .badInGap, of: budget)
        }
    }
}
