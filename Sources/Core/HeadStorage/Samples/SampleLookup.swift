internal import CHashing
internal import ChunkCoding
internal import MetricsModel

/// A cache with which a head quickly checks whether it already has a sample at a given timestamp.
///
/// The head needs this check for out-of-order and repeated samples. Without the cache, each check would decode all
/// chunks around the timestamp, so appending samples in random order would take quadratic time.
///
/// The cache holds lookup tables, each for one series and one window. It affects only speed, and is emptied whenever
/// samples leave memory.
struct SampleLookup {
    /// Identifies the lookup table for one series and one window.
    struct Key: Hashable {
        let series: UInt32
        let window: Int64
    }

    /// Identifies a chunk by its series, time range and sample count.
    ///
    /// A name refers to the same samples until samples are removed from the series.
    typealias ChunkName = (series: UInt32, minTime: Int64, maxTime: Int64, count: Int)

    private struct Table {
        /// The table has all samples up to this timestamp.
        var through = Int64.min
        /// Copies of chunks that do not overlap each other, ascending; a binary search finds the right one.
        var chunks: [EncodedChunk] = []
        var chunkEnds: [Int64] = []
        /// The size of `chunks`, expressed as an equivalent number of table entries.
        var copiedCount = 0
        /// The samples that are not in `chunks`, by timestamp.
        var values: [Int64: Digest] = [:]

        var entryCount: Int { copiedCount + values.count }
    }

    /// The bits of a float, or a hash of a histogram.
    struct Digest: Equatable {
        private let bits: UInt64
        private let isHistogram: Bool
    }

    /// The initial limit on the entries of all tables together; ``countLookup(weight:)`` raises the limit with each
    /// lookup.
    private static let freeCount = 1 << 17
    /// The estimated size of an entry in bytes, including unused table capacity.
    private static let entrySize = 48

    private var tables: [Key: Table] = [:]
    private var entryCount = 0
    private var lookupCount = 0
    /// See ``Head/lookupWork``.
    var work = 0
    /// The chunk whose decoded samples are cached in `samples`.
    ///
    /// The cache helps a retried write request, which looks up the samples of a chunk one after the other.
    private var chunk: ChunkName?
    private var samples = SampleColumns()

    /// The approximate number of bytes allocated.
    var size: Int { entryCount * Self.entrySize + samples.memorySize }

    /// The number of entries that may still be added to the tables.
    ///
    /// Each lookup raises the limit a little, so the tables cannot grow much faster than samples arrive.
    var room: Int { Self.freeCount + lookupCount - entryCount }

    /// The timestamp up to which the table of a window has all samples; `Int64.min` if there is no table.
    func completeThrough(_ key: Key) -> Int64 { tables[key]?.through ?? .min }

    /// Counts a lookup, which raises the limit on the number of table entries by `weight`.
    ///
    /// - Parameter weight: The cost of the lookup, as the number of entries that could be built in the same time.
    mutating func countLookup(weight: Int = 1) { lookupCount += weight }

    /// The number of entries that a copied chunk of `size` bytes counts as.
    static func entryCount(ofCopy size: Int) -> Int { 2 + size / entrySize }

    /// Chooses the chunks to copy into the table for `key`.
    ///
    /// It chooses as many chunks as possible that do not overlap each other and that start after the end of the chunks
    /// already in the table.
    ///
    /// - Parameter times: The first and last timestamp of each candidate chunk.
    /// - Returns: The indexes in `times` of the chosen chunks, in order of time.
    func separate(_ times: [(first: Int64, last: Int64)], _ key: Key) -> [Int] {
        var end = tables[key]?.chunkEnds.last ?? .min
        return times.indices.sorted { times[$0].last < times[$1].last }.filter { index in
            guard times[index].first > end else { return false }
            end = times[index].last
            return true
        }
    }

    /// - Precondition: The timestamp is not after ``completeThrough(_:)``.
    mutating func value(at timestamp: Int64, _ key: Key) -> KnownValue? {
        guard let table = tables[key] else { return nil }
        if let digest = table.values[timestamp] { return .digest(digest) }
        let index = table.chunkEnds.position(of: timestamp)
        guard index < table.chunks.count, case let copy = table.chunks[index],
            copy.minTime <= timestamp
        else { return nil }
        return value(at: timestamp, in: (key.series, copy.minTime, copy.maxTime, copy.count)) {
            copy
        }
    }

    /// Adds an out-of-order sample to the table for `key`, if that table exists and is complete up to the sample's
    /// timestamp.
    mutating func add(_ value: @autoclosure () -> Digest, at timestamp: Int64, _ key: Key) {
        guard !tables.isEmpty, let through = tables[key]?.through, timestamp <= through else {
            return
        }
        tables[key]?.values[timestamp] = value()
        entryCount += 1
    }

    /// Forgets the samples of a window, because some of them were removed.
    mutating func forget(_ key: Key) {
        entryCount -= tables.removeValue(forKey: key)?.entryCount ?? 0
        chunk = nil
    }

    /// Adds samples to the table for `key`, so that the table has all samples up to the timestamp `end`.
    ///
    /// - Parameter chunks: Chunks that together contain every sample that is missing from the table.
    mutating func extend(_ key: Key, through end: Int64, with chunks: [EncodedChunk]) {
        let copied = separate(chunks.map { ($0.minTime, $0.maxTime) }, key)
        var table = tables.removeValue(forKey: key) ?? Table()
        entryCount -= table.entryCount
        for index in copied {
            table.chunks.append(chunks[index])
            table.chunkEnds.append(chunks[index].maxTime)
            table.copiedCount += Self.entryCount(ofCopy: chunks[index].bytes.count)
        }
        var samples = SampleColumns()
        for chunk in Set(chunks.indices).subtracting(copied).map({ chunks[$0] }) {
            samples.removeAll()
            OwnChunks.decode(chunk, into: &samples)
            for (time, value) in zip(samples.timestamps, samples.values) {
                table.values[time] = Digest(value)
            }
            for (time, value) in zip(samples.histograms.timestamps, samples.histograms.values) {
                table.values[time] = Digest(value)
            }
        }
        table.through = end
        entryCount += table.entryCount
        tables[key] = table
    }

    /// The value that a chunk has at a timestamp.
    mutating func value(
        at timestamp: Int64,
        in wanted: ChunkName,
        encoded: () -> EncodedChunk
    ) -> KnownValue? {
        if chunk.map({ $0 != wanted }) ?? true {
            samples.removeAll()
            OwnChunks.decode(encoded(), into: &samples)
            chunk = wanted
        }
        return samples.value(at: timestamp)
    }
}

extension SampleLookup.Digest {
    init(_ value: Double) { self.init(bits: value.bitPattern, isHistogram: false) }

    /// Hashes all fields that ``Histogram/isIdentical(to:)`` compares.
    init(_ histogram: Histogram) {
        var hash = UInt64(truncatingIfNeeded: histogram.schema)
        func add(_ list: [some BitwiseCopyable]) {
            hash =
                list.withUnsafeBytes { engram_xxh3_128_with_seed($0.baseAddress, $0.count, hash) }
                .low
        }
        add([histogram.sum, histogram.count, histogram.zeroCount, histogram.zeroThreshold])
        add(histogram.customBounds)
        for buckets in [histogram.positive, histogram.negative] {
            add(buckets.indexes)
            add(buckets.counts)
        }
        self.init(bits: hash, isHistogram: true)
    }
}
