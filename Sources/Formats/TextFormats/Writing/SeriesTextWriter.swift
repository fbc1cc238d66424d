package import MetricsModel

/// Writes series as the text of a file.
package protocol SeriesTextWriter {
    /// The output so far; the caller may drain it after any call.
    var bytes: [UInt8] { get set }
    /// Counts of the data that the format cannot hold.
    var omitted: OmittedData { get }

    /// Adds samples of a series; it may be called again with further samples of the same series.
    ///
    /// - Parameter exemplars: The exemplars of the series, in order of time.
    mutating func add(_ labels: Labels, _ samples: SampleColumns, exemplars: [Exemplar])
    mutating func add(_ metadata: MetricMetadata)
    /// Writes the format's trailer, if it has one.
    mutating func finish()
}

/// Counts of what a ``SeriesTextWriter`` has omitted.
package struct OmittedData: Sendable, Equatable {
    package var staleMarkers = 0
    /// Native histograms with exponential buckets.
    package var histograms = 0
    package var startTimestamps = 0
    package var exemplars = 0

    package init() {}

    /// Messages for the user, one for each kind of data that was omitted.
    package var notes: [String] {
        [
            (staleMarkers, "stale markers"), (histograms, "native histograms"),
            (startTimestamps, "start timestamps"), (exemplars, "exemplars"),
        ]
        .filter { $0.0 > 0 }
        .map { "\($1) that OpenMetrics cannot hold were left out: \($0); JSON holds them" }
    }
}
