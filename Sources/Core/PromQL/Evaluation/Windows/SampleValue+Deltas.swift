internal import MetricsModel

extension SampleValue {
    /// Returns the sum of this value and a delta, ignoring staleness markers.
    ///
    /// - Returns: nil for a float and a histogram, or for histograms with incompatible buckets.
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

    /// Whether the value is a staleness marker.
    package var endsSeries: Bool {
        switch self {
        case .float(let value): StaleMarker.isMarker(value)
        case .histogram(let histogram): histogram.isStaleMarker
        }
    }
}
