public import ChunkCoding
internal import MetricsModel

/// Reads the items of ``PackedSeries`` in place.
///
/// This view points into the arrays that hold the items, so it is valid only as long as these arrays exist.
public struct PackedItems: @unchecked Sendable {
    // Sharing these pointers is safe, because the arrays are not mutated while they are read.
    private let ends: UnsafeBufferPointer<UInt32>
    private let bytes: UnsafeBufferPointer<UInt8>

    init(ends: UnsafeBufferPointer<UInt32>, bytes: UnsafeBufferPointer<UInt8>) {
        self.ends = ends
        self.bytes = bytes
    }

    public var count: Int { ends.count }

    /// The series key of an item.
    ///
    /// - Precondition: The item was validated, or was packed in this process.
    public func key(at index: Int) -> UnsafeBufferPointer<UInt8> {
        let start = range(of: index).lowerBound
        let size = Int(integer(at: start, as: UInt32.self))
        return UnsafeBufferPointer(rebasing: bytes[start + 4..<start + 4 + size])
    }

    /// The metric name of an item, which is empty if it has none.
    ///
    /// - Precondition: The item was validated, or was packed in this process.
    public func name(at index: Int) -> UnsafeBufferPointer<UInt8> {
        var wanted = Labels.metricName
        return wanted.withUTF8 { wanted in
            var cursor = LabelCursor(key(at: index))
            while let (name, value) = cursor.next() {
                if compareBytes(name, wanted) == 0 { return value }
            }
            return UnsafeBufferPointer(start: nil, count: 0)
        }
    }

    /// The chunks of an item.
    public func chunks(at index: Int) throws(PackedSeriesError) -> PackedSeries.ChunkCursor {
        let range = range(of: index)
        let keySize = Int(integer(at: range.lowerBound, as: UInt32.self))
        // Besides its key, an item needs 8 bytes for the key size and the chunk count.
        guard keySize <= range.count - PackedSeries.leastItemSize else {
            throw .damagedItem(index)
        }
        let offset = range.lowerBound + 4 + keySize
        return PackedSeries.ChunkCursor(
            offset: offset + 4,
            end: range.upperBound,
            left: Int(integer(at: offset, as: UInt32.self))
        )
    }

    /// The next chunk; nil after the last.
    ///
    /// - Throws: If the item ends before its last chunk, or continues after it.
    public func next(
        _ cursor: inout PackedSeries.ChunkCursor
    ) throws(PackedSeriesError) -> PackedSeries.Chunk? {
        guard cursor.left > 0 else {
            guard cursor.offset == cursor.end else { throw .damagedChunk(offset: cursor.offset) }
            return nil
        }
        let start = cursor.offset + PackedSeries.chunkHeaderSize
        guard start <= cursor.end else { throw .damagedChunk(offset: cursor.offset) }
        let minTime = integer(at: cursor.offset, as: Int64.self)
        let maxTime = integer(at: cursor.offset + 8, as: Int64.self)
        let count = Int(integer(at: cursor.offset + 16, as: UInt32.self))
        let size = Int(integer(at: cursor.offset + 20, as: UInt32.self))
        guard size <= cursor.end - start, minTime <= maxTime, count > 0 else {
            throw .damagedChunk(offset: cursor.offset)
        }
        cursor.left -= 1
        cursor.offset = start + size
        return PackedSeries.Chunk(
            minTime: minTime,
            maxTime: maxTime,
            count: count,
            range: start..<start + size
        )
    }

    /// A view of a chunk, without a copy; its data is checked when it is decoded.
    public func view(of chunk: PackedSeries.Chunk) -> ChunkView {
        ChunkView(
            minTime: chunk.minTime,
            maxTime: chunk.maxTime,
            count: chunk.count,
            bytes: UnsafeBufferPointer(rebasing: bytes[chunk.range])
        )
    }

    private func range(of index: Int) -> Range<Int> {
        (index == 0 ? 0 : Int(ends[index - 1]))..<Int(ends[index])
    }

    @inline(__always)
    private func integer<Integer: FixedWidthInteger & BitwiseCopyable>(
        at offset: Int,
        as type: Integer.Type
    ) -> Integer {
        let bytes = UnsafeRawBufferPointer(bytes)
        return Integer(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Integer.self))
    }
}
