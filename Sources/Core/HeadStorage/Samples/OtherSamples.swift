internal import ChunkCoding
internal import MetricsModel

/// Samples of one series that the open float chunk cannot hold and that are not in a closed chunk yet.
///
/// These are histograms, floats whose start timestamp keeps changing, and out-of-order floats with a start timestamp.
///
/// They are kept apart from ``SeriesRecord`` because few series have any.
struct OtherSamples {
    private(set) var columns = SampleColumns()
    /// The newest sample of the series if it is a histogram.
    ///
    /// It stays here even after its chunk has left memory.
    private(set) var newestHistogram: Histogram?
    /// The approximate size in bytes of the bucket and bound arrays of the histograms in ``columns``.
    private var histogramSize = 0
    /// The total number of buckets and custom bounds of the histograms in ``columns``.
    private(set) var elementCount = 0

    /// The maximum number of samples that are collected before they are closed into a chunk.
    ///
    /// The limit is low because histograms stay uncompressed in memory until their chunk is closed. Longer chunks would
    /// hardly compress better.
    static let samplesPerChunk = 40

    var isEmpty: Bool { columns.isEmpty }

    var count: Int { columns.count }

    /// Approximate number of bytes allocated.
    var size: Int {
        let times = columns.timestamps.capacity + columns.values.capacity
        let starts = columns.startTimestamps.capacity + columns.histograms.startTimestamps.capacity
        // Values of this type are stored in the dictionary `Head.others`, which is at least half empty just after it
        // has grown. The stride is counted twice to allow for the unused slots.
        return 2 * MemoryLayout<OtherSamples>.stride + histogramSize
            + columns.histograms.values.capacity * MemoryLayout<Histogram>.stride
            + (newestHistogram?.allocatedSize(sharingWith: columns.histograms.values.last) ?? 0)
            + (times + starts + columns.histograms.timestamps.capacity) * 8
    }

    // MARK: Adding

    /// Changes the samples in place.
    ///
    /// - Returns: By how many bytes their memory grew; negative if it shrank.
    mutating func update(_ change: (inout OtherSamples) -> Void) -> Int {
        let before = size
        change(&self)
        return size - before
    }

    /// Adds a float at a timestamp that has no sample.
    mutating func insert(timestamp: Int64, value: Double, start: Int64) {
        let index = columns.timestamps.position(of: timestamp)
        columns.timestamps.insert(timestamp, at: index)
        columns.values.insert(value, at: index)
        columns.startTimestamps.insertStart(start, at: index, count: columns.timestamps.count)
    }

    /// Adds a histogram at a timestamp that has no sample.
    mutating func insert(timestamp: Int64, histogram: Histogram, start: Int64) {
        let index = columns.histograms.timestamps.position(of: timestamp)
        var kept = histogram
        let previous = index > 0 ? columns.histograms.values[index - 1] : nil
        if let previous { kept.shareLists(with: previous) }
        columns.histograms.timestamps.insert(timestamp, at: index)
        columns.histograms.values.insert(kept, at: index)
        columns.histograms.startTimestamps.insertStart(
            start,
            at: index,
            count: columns.histograms.timestamps.count
        )
        histogramSize += kept.allocatedSize(sharingWith: previous)
        elementCount += kept.elementCount
    }

    mutating func noteNewest(_ histogram: Histogram?) { newestHistogram = histogram }

    // MARK: Reading

    func value(at timestamp: Int64) -> KnownValue? { columns.value(at: timestamp) }

    func contains(in range: TimeRange) -> Bool { columns.contains(in: range) }

    /// Encodes the samples as chunks, which are sorted by their first timestamp.
    ///
    /// No chunk crosses the border of a window.
    func chunks(_ settings: HeadSettings) -> [EncodedChunk] { columns.chunks(settings) }

    // MARK: Taking

    /// Removes and returns all samples.
    mutating func removeAll() -> SampleColumns {
        let all = columns
        columns = SampleColumns()
        (histogramSize, elementCount) = (0, 0)
        return all
    }

    /// Removes and returns all samples before a time.
    mutating func removeAll(before end: Int64) -> SampleColumns {
        let parts = columns.split(at: end)
        columns = parts.after
        let left = columns.histograms.values
        histogramSize = left.indices.reduce(0) {
            $0 + left[$1].allocatedSize(sharingWith: $1 > 0 ? left[$1 - 1] : nil)
        }
        elementCount = left.reduce(0) { $0 + $1.elementCount }
        return parts.before
    }
}

/// The value of a stored sample, or its digest, for detecting duplicates.
enum KnownValue {
    case float(bits: UInt64)
    case histogram(Histogram)
    case digest(SampleLookup.Digest)

    /// Whether this value is the given float, bit for bit.
    func isFloat(_ value: Double) -> Bool {
        switch self {
        case .float(let bits): bits == value.bitPattern
        case .histogram: false
        case .digest(let digest): digest == SampleLookup.Digest(value)
        }
    }

    /// Whether this value is identical to the given histogram.
    func isHistogram(_ histogram: Histogram) -> Bool {
        switch self {
        case .float: false
        case .histogram(let known): known.isIdentical(to: histogram)
        case .digest(let digest): digest == SampleLookup.Digest(histogram)
        }
    }
}

extension Histogram {
    /// The bytes allocated for the bucket and bound arrays, excluding arrays that share their storage with `other`.
    fileprivate func allocatedSize(sharingWith other: Histogram?) -> Int {
        func size<Element>(_ list: [Element], _ other: [Element]?) -> Int {
            let isShared = list.withUnsafeBufferPointer { own in
                other?.withUnsafeBufferPointer { $0.baseAddress == own.baseAddress } ?? false
            }
            guard !isShared, list.capacity > 0 else { return 0 }
            return 48 + list.capacity * MemoryLayout<Element>.stride
        }
        return size(positive.counts, other?.positive.counts)
            + size(positive.indexes, other?.positive.indexes)
            + size(negative.counts, other?.negative.counts)
            + size(negative.indexes, other?.negative.indexes)
            + size(customBounds, other?.customBounds)
    }

    /// Shares the storage of bucket indexes and custom bounds with `other` if they are equal, to save memory.
    fileprivate mutating func shareLists(with other: Histogram) {
        if positive.indexes == other.positive.indexes {
            positive.indexes = other.positive.indexes
        }
        if negative.indexes == other.negative.indexes {
            negative.indexes = other.negative.indexes
        }
        let isSame =
            customBounds.count == other.customBounds.count
            && zip(customBounds, other.customBounds).allSatisfy { $0.bitPattern == $1.bitPattern }
        if isSame { customBounds = other.customBounds }
    }
}

extension [Int64] {
    /// The index of a timestamp, or where to insert it.
    ///
    /// Samples mostly come in order, so the end is tried first.
    func position(of timestamp: Int64) -> Int {
        guard let last, timestamp <= last else { return count }
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if self[middle] < timestamp { low = middle + 1 } else { high = middle }
        }
        return low
    }

    /// Inserts a start timestamp into this column of start timestamps.
    ///
    /// The column stays empty until a sample has a known (non-zero) start timestamp.
    ///
    /// - Parameter count: The number of samples, including the sample that `start` belongs to.
    fileprivate mutating func insertStart(_ start: Int64, at index: Int, count: Int) {
        guard start != 0 || !isEmpty else { return }
        while self.count < count - 1 { append(0) }
        insert(start, at: index)
    }
}
