/// Decides which traces a process records.
package struct TraceSampling: Sendable, Equatable {
    /// The share of requests and rule evaluations, from 0 to 1.
    package var ratio = 0.01
    /// Whether the decision in the headers of a client counts instead of ``ratio``.
    package var followsClients = true
    /// The maximum number of traces that begin in a second, for each ``TraceLane``.
    package var maximumRate = 100

    package init() {}

    /// Decides by the last 56 bits of the ID, which W3C asks to be random.
    func includes(_ id: TraceID) -> Bool {
        ratio >= 1 || Double(id.low & (1 << 56 - 1)) < ratio * 0x1p56
    }
}
