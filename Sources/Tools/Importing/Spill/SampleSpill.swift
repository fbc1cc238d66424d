package import MetricsModel

/// Accepts samples in any order and returns them by day, for sources that cannot be read by day.
///
/// It collects samples by series in bounded memory, and writes them compressed to a temporary file. If samples of a
/// series have the same timestamp, the first one is kept.
package final class SampleSpill {
    /// A handle to a series in the spill; valid until the next call of ``SampleSpill/series(key:)``.
    package struct Series {
        fileprivate let index: Int
    }

    private struct FloatSample {
        let timestamp: Int64
        let value: Double
    }

    /// A series' data other than its float samples.
    private struct Others {
        var histograms = HistogramColumns()
        var exemplars: [Exemplar] = []
    }

    private var days: SpilledDays
    private let maximumMemory: Int
    private let seed = TenantSeed(.anonymous)
    private var indexes: [Fingerprint: Int] = [:]
    private var labels: [Labels] = []
    private var labelMemory = 0
    /// The floats in order of arrival; ``owners`` has the index of each one's series.
    private var floats: [FloatSample] = []
    private var owners: [Int32] = []
    /// The start timestamps, parallel to `floats`; floats beyond the end of this array have none.
    private var starts: [Int64] = []
    private var others: [Int: Others] = [:]
    private var sampleMemory = 0

    /// - Parameter maximumMemory: The memory limit in bytes, which applies separately to samples and to labels.
    package init(directory: String, maximumMemory: Int = 48 << 20) throws {
        days = SpilledDays(file: try TemporaryFile(directory: directory))
        self.maximumMemory = maximumMemory
    }

    /// Finds or adds a series.
    ///
    /// - Parameter key: A canonical series key.
    package func series(key: UnsafeBufferPointer<UInt8>) throws -> Series {
        let fingerprint = Fingerprint(seed: seed, key: UnsafeRawBufferPointer(key))
        if let index = indexes[fingerprint] { return Series(index: index) }
        if labelMemory >= maximumMemory {
            try flush()
            indexes.removeAll(keepingCapacity: true)
            labels.removeAll(keepingCapacity: true)
            labelMemory = 0
        }
        indexes[fingerprint] = labels.count
        labels.append(Labels(unchecked: Array(key)))
        labelMemory += key.count + 96
        return Series(index: labels.count - 1)
    }

    package func append(
        to series: Series,
        timestamp: Int64,
        value: Double,
        start: Int64 = 0
    ) throws {
        if start != 0 {
            starts.append(contentsOf: repeatElement(0, count: floats.count - starts.count))
            starts.append(start)
        }
        floats.append(FloatSample(timestamp: timestamp, value: value))
        owners.append(Int32(truncatingIfNeeded: series.index))
        try grow(by: 24)
    }

    package func append(
        to series: Series,
        timestamp: Int64,
        histogram: Histogram,
        start: Int64 = 0
    ) throws {
        others[series.index, default: Others()].histograms
            .append(timestamp: timestamp, value: histogram, start: start)
        try grow(by: 256 + 12 * histogram.elementCount)
    }

    package func append(to series: Series, exemplar: Exemplar) throws {
        others[series.index, default: Others()].exemplars.append(exemplar)
        try grow(by: 128 + exemplar.labels.key.count)
    }

    /// Adds samples and exemplars; external labels are not kept.
    package func add(_ added: SourceSeries) throws {
        let series = try added.labels.key.withUnsafeBufferPointer { try self.series(key: $0) }
        let (floats, histograms) = (added.samples, added.samples.histograms)
        for index in floats.timestamps.indices {
            try append(
                to: series,
                timestamp: floats.timestamps[index],
                value: floats.values[index],
                start: floats.startTimestamps.isEmpty ? 0 : floats.startTimestamps[index]
            )
        }
        for index in histograms.timestamps.indices {
            try append(
                to: series,
                timestamp: histograms.timestamps[index],
                histogram: histograms.values[index],
                start: histograms.startTimestamps.isEmpty ? 0 : histograms.startTimestamps[index]
            )
        }
        for exemplar in added.exemplars { try append(to: series, exemplar: exemplar) }
    }

    /// Writes the remaining samples and frees the buffers; nothing may be added afterwards.
    ///
    /// - Returns: The days with samples or exemplars, in order of time. Their `work` is in bytes.
    package func finish(tenant: TenantID? = nil) throws -> [SourceDay] {
        try flush()
        (indexes, labels, floats, owners, starts) = ([:], [], [], [], [])
        return days.list(tenant: tenant)
    }

    /// Passes the series of a day to `receive`; call it after ``finish(tenant:)``.
    ///
    /// If the spill has no data for the day, `receive` is not called.
    package func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        try days.read(day.number, for: context, into: receive)
    }

    private func grow(by size: Int) throws {
        sampleMemory += size
        if sampleMemory >= maximumMemory { try flush() }
    }

    private func flush() throws {
        let (order, ends) = floatsBySeries()
        var samples = SampleColumns()
        var first = 0
        for (index, end) in ends.enumerated() {
            samples.removeAll()
            for place in order[first..<end] {
                let (float, place) = (floats[Int(place)], Int(place))
                let start = place < starts.count ? starts[place] : 0
                samples.append(timestamp: float.timestamp, value: float.value, start: start)
            }
            first = end
            var more = others.removeValue(forKey: index) ?? Others()
            swap(&samples.histograms, &more.histograms)
            try days.add(labels[index], &samples, more.exemplars)
        }
        try days.write()
        floats.removeAll(keepingCapacity: true)
        starts.removeAll(keepingCapacity: true)
        owners.removeAll(keepingCapacity: true)
        sampleMemory = 0
    }

    /// Groups the indexes of `floats` by series with a counting sort; `ends` has each series' end offset in `order`.
    private func floatsBySeries() -> (order: [Int32], ends: [Int]) {
        var offsets = [Int](repeating: 0, count: labels.count)
        for owner in owners { offsets[Int(owner)] += 1 }
        var total = 0
        for index in offsets.indices { (offsets[index], total) = (total, total + offsets[index]) }
        var order = [Int32](repeating: 0, count: total)
        for (index, owner) in owners.enumerated() {
            order[offsets[Int(owner)]] = Int32(truncatingIfNeeded: index)
            offsets[Int(owner)] += 1
        }
        return (order, offsets)
    }
}
