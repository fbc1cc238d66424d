/// Decides which traces a process records.
package struct TraceSampling: Sendable, Equatable {
    /// The fraction of requests and rule evaluations that are traced, from 0 to 1.
    package var ratio = 0.01
    /// Whether the sampling decision in a client's headers overrides ``ratio``.
    package var followsClients = true
    /// The maximum number of traces that begin in a second, for each ``TraceLane``.
    package var maximumRate = 100

    package init() {}

    /// Whether a trace is sampled, based on the low 56 bits of its ID, which W3C Trace Context recommends to be random.
    func includes(_ id: TraceID) -> Bool {
        ratio >= 1 || Double(id.low & (1 << 56 - 1)) < ratio * 0x1p56
    }
}
