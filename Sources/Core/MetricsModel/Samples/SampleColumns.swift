/// The samples of one series in columns: floats and histograms, each in order of time.
///
/// A timestamp never has both a float and a histogram.
public struct SampleColumns: Sendable {
    /// Milliseconds, strictly ascending.
    public var timestamps: [Int64]
    /// One value for each of ``timestamps``, including staleness markers.
    public var values: [Double]
    /// For each float, its start timestamp: when counting began, in milliseconds; 0 if unknown.
    ///
    /// The array may be empty if all are unknown.
    public var startTimestamps: [Int64]
    public var histograms: HistogramColumns

    public init(
        timestamps: [Int64] = [],
        values: [Double] = [],
        startTimestamps: [Int64] = [],
        histograms: HistogramColumns = HistogramColumns()
    ) {
        precondition(timestamps.count == values.count, "\(timestamps.count), \(values.count)")
        precondition(
            startTimestamps.isEmpty || startTimestamps.count == timestamps.count,
            "\(timestamps.count), \(startTimestamps.count)"
        )
        self.timestamps = timestamps
        self.values = values
        self.startTimestamps = startTimestamps
        self.histograms = histograms
    }

    public var isEmpty: Bool { timestamps.isEmpty && histograms.timestamps.isEmpty }

    /// The number of samples of both kinds.
    public var count: Int { timestamps.count + histograms.timestamps.count }

    /// Removes all samples but keeps the memory.
    public mutating func removeAll() {
        timestamps.removeAll(keepingCapacity: true)
        values.removeAll(keepingCapacity: true)
        // The checks are worthwhile because this method runs for each series that a query reads, and even clearing an
        // empty array takes time.
        if !startTimestamps.isEmpty { startTimestamps.removeAll(keepingCapacity: true) }
        if !histograms.isEmpty { histograms.removeAll() }
    }
}

/// The histograms of one series in columns.
public struct HistogramColumns: Sendable {
    /// Milliseconds, strictly ascending.
    public var timestamps: [Int64]
    /// One histogram for each of ``timestamps``, including staleness markers.
    public var values: [Histogram]
    /// For each histogram, its start timestamp: when counting began, in milliseconds; 0 if unknown.
    ///
    /// The array may be empty if all are unknown.
    public var startTimestamps: [Int64]

    public init(
        timestamps: [Int64] = [],
        values: [Histogram] = [],
        startTimestamps: [Int64] = []
    ) {
        precondition(timestamps.count == values.count, "\(timestamps.count), \(values.count)")
        precondition(
            startTimestamps.isEmpty || startTimestamps.count == timestamps.count,
            "\(timestamps.count), \(startTimestamps.count)"
        )
        self.timestamps = timestamps
        self.values = values
        self.startTimestamps = startTimestamps
    }

    public var isEmpty: Bool { timestamps.isEmpty }

    public mutating func removeAll() {
        timestamps.removeAll(keepingCapacity: true)
        values.removeAll(keepingCapacity: true)
        startTimestamps.removeAll(keepingCapacity: true)
    }
}
