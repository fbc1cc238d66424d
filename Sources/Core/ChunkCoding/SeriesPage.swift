public import MetricsModel

/// Series of one tenant in one array of bytes, in the order of their fingerprints.
///
/// An item has the size of the series key (u32), the key, the number of chunks (u32), and for each chunk its first and last
/// time (i64), its number of samples and its size (u32), and its bytes. Integers are little-endian.
public struct SeriesPage: Sendable {
    /// The fingerprint of each item, in ascending order.
    public let fingerprints: [Fingerprint]
    /// The end of each item in ``bytes``.
    public let ends: [UInt32]
    /// All items.
    public let bytes: [UInt8]

    /// The size of the smallest item, bytes.
    public static let leastItemSize = 8
    /// First and last time, number of samples, number of bytes.
    public static let chunkHeaderSize = 24

    /// Builds a page from series of known sizes, allocating its byte array once.
    ///
    /// - Parameters:
    ///   - items: In ascending order; together less than 4 GiB.
    ///   - write: Writes the whole item with this index. The bytes of its chunks may follow until the last call
    ///     ends.
    public init(
        _ items: [(fingerprint: Fingerprint, size: Int)],
        write: (Int, inout SeriesItemWriter) -> Void
    ) {
        fingerprints = items.map(\.fingerprint)
        var end = 0
        ends = items.map { item in
            end += item.size
            return UInt32(end)
        }
        bytes = [UInt8](unsafeUninitializedCapacity: end) { target, count in
            for (index, item) in items.enumerated() {
                var writer = SeriesItemWriter(
                    UnsafeMutableBufferPointer(rebasing: target[count..<count + item.size])
                )
                write(index, &writer)
                writer.finish()
                count += item.size
            }
        }
    }
}

/// Writes one item of ``SeriesPage`` into memory of its size.
public struct SeriesItemWriter {
    private let target: UnsafeMutableRawBufferPointer
    private var position = 0
    /// The start of the chunk that was written last.
    private var chunksStart: Int

    init(_ target: UnsafeMutableBufferPointer<UInt8>) {
        self.target = UnsafeMutableRawBufferPointer(target)
        chunksStart = target.count
    }

    /// Begins the item.
    ///
    /// - Parameter fill: Writes the series key.
    public mutating func writeKey(
        size: Int,
        chunkCount: Int,
        _ fill: (UnsafeMutableBufferPointer<UInt8>) -> Void
    ) {
        store(UInt32(size), at: 0)
        fill(buffer(at: 4, size))
        store(UInt32(chunkCount), at: 4 + size)
        position = 8 + size
    }

    /// Writes a chunk before those that were written: the last one comes first.
    ///
    /// - Parameter fill: Writes the chunk's bytes.
    public mutating func writeChunkBefore(
        minTime: Int64,
        maxTime: Int64,
        count: Int,
        size: Int,
        _ fill: (UnsafeMutableBufferPointer<UInt8>) -> Void
    ) {
        chunksStart -= SeriesPage.chunkHeaderSize + size
        store(minTime, at: chunksStart)
        store(maxTime, at: chunksStart + 8)
        store(UInt32(count), at: chunksStart + 16)
        store(UInt32(size), at: chunksStart + 20)
        fill(buffer(at: chunksStart + SeriesPage.chunkHeaderSize, size))
    }

    /// Writes a chunk before those that were written.
    public mutating func writeChunkBefore(_ chunk: EncodedChunk) {
        writeChunkBefore(
            minTime: chunk.minTime,
            maxTime: chunk.maxTime,
            count: chunk.count,
            size: chunk.bytes.count
        ) { _ = $0.update(fromContentsOf: chunk.bytes) }
    }

    /// - Precondition: Every byte was written.
    func finish() {
        precondition(position == chunksStart, "\(chunksStart - position) bytes of an item are free")
    }

    private func buffer(at offset: Int, _ size: Int) -> UnsafeMutableBufferPointer<UInt8> {
        UnsafeMutableRawBufferPointer(rebasing: target[offset..<offset + size])
            .bindMemory(to: UInt8.self)
    }

    private func store<Integer: FixedWidthInteger & BitwiseCopyable>(
        _ integer: Integer,
        at offset: Int
    ) {
        target.storeBytes(of: integer.littleEndian, toByteOffset: offset, as: Integer.self)
    }
}
