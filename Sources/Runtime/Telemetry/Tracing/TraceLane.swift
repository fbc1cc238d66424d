/// A group of traces that share a rate limit and a part of the span queue.
///
/// A trace's lane is a hash of its tenant, its name, and whether the caller sent a trace context. Because each lane has
/// its own limit, a client that asks for a trace of every request cannot starve other tenants or routes. The number of
/// lanes is fixed, so unrelated traces may fall into the same lane.
struct TraceLane: Sendable, Equatable {
    static let count = 1024

    let index: Int
}

extension TraceLane {
    /// - Parameter isOfCaller: Whether the request arrived with the caller's trace context.
    init(tenant: String, name: String, isOfCaller: Bool) {
        // The hash function is FNV-1a.
        var hash: UInt32 = 0x811C_9DC5
        for text in [tenant, isOfCaller ? "\u{1}" : "\u{2}", name] {
            for byte in text.utf8 { hash = (hash ^ UInt32(byte)) &* 0x0100_0193 }
        }
        self.init(index: Int(hash ^ hash >> 16) % Self.count)
    }
}

/// Counts the traces that each lane has begun in the current second.
struct TraceRates {
    private var lanes = [(second: UInt64, count: Int)](repeating: (0, 0), count: TraceLane.count)

    /// Counts a new trace and returns true, or returns false if the lane has already begun `limit` traces in this
    /// second.
    mutating func admit(_ lane: TraceLane, second: UInt64, limit: Int) -> Bool {
        if lanes[lane.index].second != second { lanes[lane.index] = (second, 0) }
        guard lanes[lane.index].count < limit else { return false }
        lanes[lane.index].count += 1
        return true
    }
}
