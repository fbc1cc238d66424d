internal import CHashing
internal import ChunkCoding
internal import MetricsModel

/// What a head remembers so that it can tell quickly whether a late or repeated sample is known.
///
/// Without it, each such sample decodes all chunks around its timestamp, and samples in random order take quadratic
/// time. It never changes a result, and is emptied whenever samples leave memory.
struct SampleLookup {
    /// The samples of one series in one window.
    struct Key: Hashable {
        let series: UInt32
        let window: Int64
    }

    private struct Table {
        /// The table has all samples up to this timestamp.
        var through = Int64.min
        var values: [Int64: Digest] = [:]
    }

    /// The bits of a float, or a hash of a histogram.
    struct Digest: Equatable {
        private let bits: UInt64
        private let isHistogram: Bool
    }

    /// The number of entries that tables may have in any case; one more is allowed for each lookup.
    private static let freeCount = 1 << 17
    /// The bytes of an entry, with the unused room of its table.
    private static let entrySize = 48

    private var tables: [Key: Table] = [:]
    private var entryCount = 0
    private var lookupCount = 0
    /// The chunk that was decoded last; a request that is sent again asks for all of its samples in turn.
    private var chunk: (series: UInt32, minTime: Int64, count: Int)?
    private var samples = SampleColumns()

    /// The approximate number of bytes allocated.
    var size: Int { entryCount * Self.entrySize + samples.memorySize }

    /// The number of entries that may be added; tables never grow much faster than samples arrive.
    var room: Int { Self.freeCount + lookupCount - entryCount }

    /// The timestamp up to which the table of a window has all samples; the earliest time without a table.
    func completeThrough(_ key: Key) -> Int64 { tables[key]?.through ?? .min }

    mutating func countLookup() { lookupCount += 1 }

    /// - Precondition: The timestamp is not after ``completeThrough(_:)``.
    func value(at timestamp: Int64, _ key: Key) -> Digest? { tables[key]?.values[timestamp] }

    /// Adds a late sample, if a table covers its time.
    mutating func add(_ value: @autoclosure () -> Digest, at timestamp: Int64, _ key: Key) {
        guard !tables.isEmpty, let through = tables[key]?.through, timestamp <= through else {
            return
        }
        tables[key]?.values[timestamp] = value()
        entryCount += 1
    }

    /// Forgets the samples of a window, because some of them were removed.
    mutating func forget(_ key: Key) {
        entryCount -= tables.removeValue(forKey: key)?.values.count ?? 0
        chunk = nil
    }

    /// Makes a table complete up to a later timestamp.
    ///
    /// - Parameter chunks: Have all samples of the window that the table lacks.
    mutating func extend(_ key: Key, through end: Int64, with chunks: [EncodedChunk]) {
        var table = tables.removeValue(forKey: key) ?? Table()
        entryCount -= table.values.count
        var samples = SampleColumns()
        for chunk in chunks {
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
        entryCount += table.values.count
        tables[key] = table
    }

    /// The value that a closed chunk has at a timestamp.
    mutating func value(
        at timestamp: Int64,
        in header: ClosedChunks.Header,
        of series: UInt32,
        encoded: () -> EncodedChunk
    ) -> KnownValue? {
        // A sample is in only one chunk, and a merged chunk has more samples than its first part.
        let wanted = (series, header.minTime, Int(header.count))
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

    /// Hashes all that ``Histogram/isIdentical(to:)`` compares.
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
