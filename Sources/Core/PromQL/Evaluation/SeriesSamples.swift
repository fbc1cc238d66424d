public import MetricsModel

/// The stored samples of one series, as input of an evaluation.
public struct SeriesSamples: Sendable {
    public var labels: Labels
    /// The samples, including staleness markers.
    public var samples: SampleColumns

    public init(labels: Labels, samples: SampleColumns) {
        self.labels = labels
        self.samples = samples
    }

    /// A series of floats.
    ///
    /// Times are in milliseconds, ascending and without duplicates.
    public init(labels: Labels, timestamps: [Int64], values: [Double]) {
        self.init(labels: labels, samples: SampleColumns(timestamps: timestamps, values: values))
    }
}
