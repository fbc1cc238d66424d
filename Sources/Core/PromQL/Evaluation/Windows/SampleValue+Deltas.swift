internal import MetricsModel

extension SampleValue {
    /// The sum with a delta, in which stale markers count as nothing; nil if their kinds of values or buckets differ.
    package func adding(delta: SampleValue) -> SampleValue? {
        if delta.endsSeries { return self }
        if endsSeries { return delta }
        switch (self, delta) {
        case (.float(let left), .float(let right)): return .float(left + right)
        case (.histogram(let left), .histogram(let right)):
            return (try? left.adding(right)).map { .histogram($0.histogram) }
        default: return nil
        }
    }

    /// Whether it is a stale marker.
    package var endsSeries: Bool {
        switch self {
        case .float(let value): StaleMarker.isMarker(value)
        case .histogram(let histogram): histogram.isStaleMarker
        }
    }
}
