internal import ChunkCoding
internal import Glibc

/// Stores the closed chunks of a head; a chunk is closed when no more samples can be appended to it.
///
/// Each chunk is stored as a chain of ``CellArena`` cells with a header in front, and is identified by the number of
/// its first cell. The chunks of a series form a linked list in descending order of their start time, so that a search
/// begins at the newest chunk.
struct ClosedChunks: ~Copyable {
    /// The arena that holds the cells of all chunks, including those of open chunks.
    var arena = CellArena()

    /// The header in a chunk's first cell.
    struct Header {
        /// The series' next older chunk; `CellArena.none` at the end of the list.
        var older: UInt32
        /// Size of the chunk in bytes.
        var size: UInt32
        var minTime: Int64
        var maxTime: Int64
        var count: UInt32
        /// The ``HeadCut/mark`` of the cut that the chunk belongs to; 0 if none.
        var cut: UInt32
        /// The longest time span, in ms, among this chunk and all older chunks of the series.
        ///
        /// A chunk's span is the time from its first to its last sample. The value saturates at `UInt32.max`, which is
        /// treated as unbounded.
        var longestSpan: UInt32

        /// Whether this chunk or an older one may have a sample at this time or later.
        ///
        /// Older chunks start no later than this chunk, so none of them ends after this chunk's `minTime` plus
        /// ``longestSpan``. If the result is false, a walk through the list can stop.
        func mayReach(_ time: Int64) -> Bool {
            let (end, isBeyond) = minTime.addingReportingOverflow(Int64(longestSpan))
            return longestSpan == .max || isBeyond || end >= time
        }
    }

    private static let headerSize = MemoryLayout<Header>.size

    init() {}

    /// The header of a chunk.
    ///
    /// The pointer is valid until a chunk is added or removed.
    @inline(__always)
    func header(_ chunk: UInt32) -> UnsafeMutablePointer<Header> {
        arena.address(chunk).assumingMemoryBound(to: Header.self)
    }

    /// Adds a chunk to a series' linked list of chunks.
    ///
    /// - Parameter list: The start of the list, which is the number of the series' newest chunk.
    /// - Returns: The number of the new chunk.
    @discardableResult
    mutating func insert(_ chunk: EncodedChunk, into list: inout UInt32) -> UInt32 {
        chunk.bytes.withUnsafeBytes {
            insert($0, count: chunk.count, from: chunk.minTime, to: chunk.maxTime, into: &list)
        }
    }

    /// Adds a chunk to a series' linked list of chunks.
    ///
    /// - Parameters:
    ///   - minTime: Timestamp of the first sample, ms.
    ///   - maxTime: Timestamp of the last sample, ms.
    ///   - list: The start of the list, which is the number of the series' newest chunk.
    /// - Returns: The number of the new chunk.
    mutating func insert(
        _ bytes: UnsafeRawBufferPointer,
        count: Int,
        from minTime: Int64,
        to maxTime: Int64,
        into list: inout UInt32
    ) -> UInt32 {
        let first = arena.makeChain(bytes, header: Self.headerSize)
        let span = UInt32(clamping: UInt64(bitPattern: maxTime &- minTime))
        var newer = CellArena.none
        var older = list
        while older != CellArena.none, header(older).pointee.minTime > minTime {
            header(older).pointee.longestSpan = max(header(older).pointee.longestSpan, span)
            newer = older
            older = header(older).pointee.older
        }
        let olderSpan = older == CellArena.none ? 0 : header(older).pointee.longestSpan
        arena.address(first).initializeMemory(
            as: Header.self,
            to: Header(
                older: older,
                size: UInt32(bytes.count),
                minTime: minTime,
                maxTime: maxTime,
                count: UInt32(count),
                cut: 0,
                longestSpan: max(span, olderSpan)
            )
        )
        if newer == CellArena.none { list = first } else { header(newer).pointee.older = first }
        return first
    }

    /// Removes chunks from a list and frees them.
    ///
    /// - Parameter goes: Whether to remove a chunk.
    mutating func remove(from list: inout UInt32, where goes: (Header) -> Bool) {
        var newer = CellArena.none
        var chunk = list
        while chunk != CellArena.none {
            let header = header(chunk).pointee
            if goes(header) {
                arena.give(backChain: chunk)
                if newer == CellArena.none {
                    list = header.older
                } else {
                    self.header(newer).pointee.older = header.older
                }
            } else {
                newer = chunk
            }
            chunk = header.older
        }
    }

    /// Copies a chunk out of its cells.
    func encoded(_ chunk: UInt32) -> EncodedChunk {
        let header = header(chunk).pointee
        let size = Int(header.size)
        let bytes = [UInt8](unsafeUninitializedCapacity: size) { target, count in
            copy(chunk, size: size, to: target)
            count = size
        }
        return EncodedChunk(
            minTime: header.minTime,
            maxTime: header.maxTime,
            count: Int(header.count),
            bytes: bytes
        )
    }

    /// The kind of samples in a chunk.
    func kind(_ chunk: UInt32) -> EncodedChunk.Kind? {
        let first = arena.address(chunk).load(fromByteOffset: Self.headerSize, as: UInt8.self)
        return EncodedChunk.Kind(rawValue: first)
    }

    /// Copies the bytes of a chunk.
    func copy(_ chunk: UInt32, size: Int, to target: UnsafeMutableBufferPointer<UInt8>) {
        let bytes = UnsafeMutableRawBufferPointer(
            rebasing: UnsafeMutableRawBufferPointer(target)[..<size]
        )
        arena.copyChain(chunk, header: Self.headerSize, to: bytes)
    }

    /// Adds the copying of a chunk to a batch; `target` is complete only after ``ChainCopies/finish(in:)``.
    func copy(
        _ chunk: UInt32,
        size: Int,
        to target: UnsafeMutableBufferPointer<UInt8>,
        _ copies: inout ChainCopies
    ) {
        let bytes = UnsafeMutableRawBufferPointer(
            rebasing: UnsafeMutableRawBufferPointer(target)[..<size]
        )
        copies.add(chunk, header: Self.headerSize, to: bytes, in: arena)
    }
}
