public import ChunkCoding
public import MetricsModel

/// Series of one tenant in one array of bytes, in the order of their fingerprints.
///
/// Ingesters send series to queriers in this form, and queries keep this form because it needs only three allocations
/// for thousands of series. The array consists of *items*. A series is usually one item, but a series with many chunks
/// may be split into consecutive items.
///
/// ``SeriesPage`` describes the bytes.
public struct PackedSeries: Sendable, Equatable {
    /// The fingerprint of each item, in ascending order.
    public private(set) var fingerprints: [Fingerprint] = []
    /// The end of each item in ``bytes``.
    public private(set) var ends: [UInt32] = []
    /// All items.
    public private(set) var bytes: [UInt8] = []

    /// A chunk of an item, without a copy of its bytes.
    public struct Chunk: Sendable, Equatable {
        public var minTime: Int64
        public var maxTime: Int64
        public var count: Int
        /// The position of its data in ``PackedSeries/bytes``.
        public var range: Range<Int>
    }

    /// Iterates over the chunks of an item.
    public struct ChunkCursor: Sendable {
        var offset: Int
        let end: Int
        public internal(set) var left: Int
    }

    /// The size in bytes at which a piece of a streamed response is considered full, and is passed to the caller.
    public static let pieceSize = 512 << 10
    /// The minimum size of an item, in bytes.
    public static let leastItemSize = SeriesPage.leastItemSize
    /// The size in bytes of a chunk header: first and last timestamp, sample count and byte count.
    public static let chunkHeaderSize = SeriesPage.chunkHeaderSize

    public init() {}

    /// Wraps series that a head in this process has packed.
    public init(_ page: SeriesPage) {
        fingerprints = page.fingerprints
        ends = page.ends
        bytes = page.bytes
    }

    /// Wraps columns that another process sent; ``check(_:seed:visit:)`` checks the content of the items.
    public init(
        fingerprints: [Fingerprint],
        ends: [UInt32],
        bytes: [UInt8]
    ) throws(PackedSeriesError) {
        guard fingerprints.count == ends.count, Int(ends.last ?? 0) == bytes.count else {
            throw .inconsistentColumns
        }
        var start = 0
        for end in ends {
            guard Int(end) - start >= Self.leastItemSize else { throw .inconsistentColumns }
            start = Int(end)
        }
        for index in fingerprints.indices.dropFirst()
        where fingerprints[index] < fingerprints[index - 1] {
            throw .notAscending(fingerprints[index], after: fingerprints[index - 1])
        }
        self.fingerprints = fingerprints
        self.ends = ends
        self.bytes = bytes
    }

    /// The number of items.
    public var count: Int { ends.count }

    public var isEmpty: Bool { ends.isEmpty }

    /// The approximate size in memory, in bytes.
    public var size: Int { bytes.count + ends.count * 20 }

    /// The position of an item in ``bytes``.
    public func range(of index: Int) -> Range<Int> {
        (index == 0 ? 0 : Int(ends[index - 1]))..<Int(ends[index])
    }

    // MARK: Writing

    public mutating func reserveCapacity(items: Int, bytes size: Int) {
        fingerprints.reserveCapacity(items)
        ends.reserveCapacity(items)
        bytes.reserveCapacity(size)
    }

    /// - Precondition: The fingerprint is not smaller than the last one.
    public mutating func append(_ fingerprint: Fingerprint, _ series: SelectedSeries) {
        let key = series.labels.key
        bytes.append(integer: UInt32(key.count))
        bytes += key
        bytes.append(integer: UInt32(series.chunks.count))
        for chunk in series.chunks {
            bytes.append(integer: chunk.minTime)
            bytes.append(integer: chunk.maxTime)
            bytes.append(integer: UInt32(chunk.count))
            bytes.append(integer: UInt32(chunk.bytes.count))
            bytes += chunk.bytes
        }
        close(fingerprint)
    }

    /// Copies an item.
    ///
    /// - Precondition: Its fingerprint is not smaller than the last one.
    public mutating func append(_ index: Int, of other: PackedSeries) {
        bytes += other.bytes[other.range(of: index)]
        close(other.fingerprints[index])
    }

    /// Appends one item that combines the given chunks, which may come from several items of the same series.
    ///
    /// - Parameters:
    ///   - labels: The item from which the labels and the fingerprint are copied.
    ///   - chunks: The chunks to copy, in any order.
    public mutating func append(
        labels: (series: PackedSeries, index: Int),
        chunks: [(series: PackedSeries, chunk: Chunk)]
    ) {
        let start = labels.series.range(of: labels.index).lowerBound
        let keySize = labels.series.withKey(at: labels.index, \.count)
        bytes += labels.series.bytes[start..<start + 4 + keySize]
        bytes.append(integer: UInt32(chunks.count))
        for (series, chunk) in chunks {
            bytes +=
                series.bytes[chunk.range.lowerBound - Self.chunkHeaderSize..<chunk.range.upperBound]
        }
        close(labels.series.fingerprints[labels.index])
    }

    private mutating func close(_ fingerprint: Fingerprint) {
        precondition(fingerprints.last.map { $0 <= fingerprint } ?? true, "series out of order")
        fingerprints.append(fingerprint)
        ends.append(UInt32(bytes.count))
    }

    // MARK: Reading

    /// Calls the body with a view of the items, without copying them.
    @inline(__always)
    public func withItems<Result, Failure: Error>(
        _ body: (PackedItems) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try ends.withUnsafeBufferPointer { (ends) throws(Failure) in
            try bytes.withUnsafeBufferPointer { (bytes) throws(Failure) in
                try body(PackedItems(ends: ends, bytes: bytes))
            }
        }
    }

    /// Calls the body with the series key of an item.
    ///
    /// - Precondition: The item was validated, or was packed in this process.
    public func withKey<Result>(
        at index: Int,
        _ body: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result { withItems { body($0.key(at: index)) } }

    /// Calls the body with the metric name of an item, which is empty if it has none.
    ///
    /// - Precondition: The item was validated, or was packed in this process.
    public func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        withItems { body($0.name(at: index)) }
    }

    /// - Precondition: The item was validated, or was packed in this process.
    public func labels(at index: Int) -> Labels {
        withKey(at: index) { Labels(unchecked: Array($0)) }
    }

    /// The chunks of an item.
    public func chunks(at index: Int) throws(PackedSeriesError) -> ChunkCursor {
        try withItems { (items) throws(PackedSeriesError) in try items.chunks(at: index) }
    }

    /// The next chunk; nil after the last.
    ///
    /// - Throws: If the item ends before its last chunk, or continues after it.
    public func next(_ cursor: inout ChunkCursor) throws(PackedSeriesError) -> Chunk? {
        try withItems { (items) throws(PackedSeriesError) in try items.next(&cursor) }
    }

    /// A copy of a chunk; its data is checked when it is decoded.
    public func encoded(_ chunk: Chunk) -> EncodedChunk {
        EncodedChunk(
            minTime: chunk.minTime,
            maxTime: chunk.maxTime,
            count: chunk.count,
            bytes: Array(bytes[chunk.range])
        )
    }

    /// Checks an item, except the data of its chunks.
    ///
    /// - Parameter visit: Called with each chunk.
    public func check(
        _ index: Int,
        seed: TenantSeed,
        visit: (Chunk) -> Void = { _ in }
    ) throws(PackedSeriesError) {
        var cursor = try chunks(at: index)
        let failure = withKey(at: index) { key -> PackedSeriesError? in
            do throws(LabelsError) { try Labels.validate(key) } catch {
                return .invalidLabels(error)
            }
            let found = Fingerprint(seed: seed, key: UnsafeRawBufferPointer(key))
            let told = fingerprints[index]
            return found == told ? nil : .wrongFingerprint(told: told, found: found)
        }
        if let failure { throw failure }
        while let chunk = try next(&cursor) { visit(chunk) }
    }

    /// Whether item `index` has the same labels and chunks as item `otherIndex` of `other`.
    public func hasSameBytes(_ index: Int, as otherIndex: Int, of other: PackedSeries) -> Bool {
        let range = range(of: index)
        let otherRange = other.range(of: otherIndex)
        guard range.count == otherRange.count else { return false }
        return bytes.withUnsafeBufferPointer { bytes in
            other.bytes.withUnsafeBufferPointer { others in
                compareBytes(
                    UnsafeBufferPointer(rebasing: bytes[range]),
                    UnsafeBufferPointer(rebasing: others[otherRange])
                ) == 0
            }
        }
    }
}

/// A fault in packed series.
public enum PackedSeriesError: Error, Equatable, CustomStringConvertible {
    /// Counts and sizes contradict each other.
    case inconsistentColumns
    case notAscending(Fingerprint, after: Fingerprint)
    /// The item at this index is truncated in the middle of its labels.
    case damagedItem(Int)
    case damagedChunk(offset: Int)
    case invalidLabels(LabelsError)
    case wrongFingerprint(told: Fingerprint, found: Fingerprint)

    public var description: String {
        switch self {
        case .inconsistentColumns: "counts and sizes of packed series contradict each other"
        case .notAscending(let next, let last):
            "packed series are not in the order of their fingerprints: \(next) comes after \(last)"
        case .damagedItem(let index): "packed series \(index) ends within its labels"
        case .damagedChunk(let offset): "a chunk of packed series is damaged at byte \(offset)"
        case .invalidLabels(let cause): "a label set is not canonical: \(cause)"
        case .wrongFingerprint(let told, let found):
            "labels have the fingerprint \(found), not \(told)"
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append<Integer: FixedWidthInteger>(integer: Integer) {
        Swift.withUnsafeBytes(of: integer.littleEndian) { append(contentsOf: $0) }
    }
}
