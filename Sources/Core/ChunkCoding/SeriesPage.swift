public import MetricsModel

/// Series of one tenant in one array of bytes, in the order of their fingerprints.
///
/// Each series is one item with these fields; integers are little-endian.
///
/// | Field | Encoding |
/// | --- | --- |
/// | Series key | Size (u32), then the bytes |
/// | Chunk count | u32 |
/// | Each chunk | First time (i64), last time (i64), sample count (u32), size (u32), then the bytes |
public struct SeriesPage: Sendable {
    /// The fingerprint of each item, in ascending order.
    public let fingerprints: [Fingerprint]
    /// For each item, the offset in ``bytes`` at which it ends.
    public let ends: [UInt32]
    /// All items.
    public let bytes: [UInt8]

    /// The size in bytes of an item with an empty key and no chunks.
    public static let leastItemSize = 8
    /// The size in bytes of the fields before each chunk: first and last time, sample count and size.
    public static let chunkHeaderSize = 24

    /// Builds a page from series of known sizes, allocating its byte array once.
    ///
    /// - Parameters:
    ///   - items: The fingerprint and size in bytes of each item, in ascending order of fingerprint. The sizes must add
    ///     up to less than 4 GiB.
    ///   - write: Writes the item at the given index. Copying the bytes of its chunks may be deferred, but must be
    ///     complete when the last call returns.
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

/// Writes one item of a ``SeriesPage`` into a buffer of exactly the item's size.
public struct SeriesItemWriter {
    private let target: UnsafeMutableRawBufferPointer
    private var position = 0
    /// The offset in `target` of the most recently written chunk; chunks fill the buffer from its end towards the
    /// front.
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

    /// Prepends a chunk to the chunks written so far, so callers write the last chunk first.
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

    /// Prepends a chunk to the chunks written so far.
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
