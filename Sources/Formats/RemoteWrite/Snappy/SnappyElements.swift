/// Decompresses the elements of a snappy block, each of which is a run of literal bytes or a copy of earlier output.
///
/// Debian's libsnappy takes twice as long as this code to decompress a write request, because it calls a function for
/// each copy. The fast path here always copies 16 or 64 bytes, even if the element is shorter; the next element
/// overwrites the excess bytes.
enum SnappyElements {
    /// The number of bytes after the end of the decompressed data that may be overwritten.
    static let slack = 64
    /// The number of source bytes that must remain so that a tag and the 64 bytes after it can be read.
    private static let margin = 65
    /// The longest literal whose length fits into its tag; the length of a longer one follows the tag.
    private static let longestLiteral = 60

    /// - Parameters:
    ///   - target: A buffer of the decompressed size plus ``slack`` bytes.
    /// - Returns: Whether the elements are valid and produce exactly the decompressed size.
    static func decompress(
        _ source: UnsafeRawBufferPointer,
        into target: UnsafeMutableRawBufferPointer
    ) -> Bool {
        guard var from = source.baseAddress, var to = target.baseAddress else { return false }
        let sourceEnd = from + source.count
        let target = to..<to + target.count - slack
        while from < sourceEnd {
            (from, to) = usualElements(from..<sourceEnd, to, in: target)
            guard anyElement(&from, sourceEnd, &to, in: target) else { return false }
        }
        return to == target.upperBound
    }

    /// Decompresses elements on the fast path.
    ///
    /// It stops at the first element that needs the slow path or that is near the end of the source.
    ///
    /// - Returns: The source and target positions at which it stopped; the target position may be in the ``slack``.
    @inline(never)
    private static func usualElements(
        _ source: Range<UnsafeRawPointer>,
        _ start: UnsafeMutableRawPointer,
        in target: Range<UnsafeMutableRawPointer>
    ) -> (UnsafeRawPointer, UnsafeMutableRawPointer) {
        var (from, to) = (source.lowerBound, start)
        let last = source.upperBound - margin
        while from <= last, to < target.upperBound {
            let tag = Int(from.load(as: UInt8.self))
            let next = Int(UInt16(littleEndian: (from + 1).loadUnaligned(as: UInt16.self)))
            var length = tag >> 2 + 1
            if _fastPath(tag & 3 == 2) {
                guard next >= 16, next <= to - target.lowerBound else { break }
                move(64, from: to - next, to: to)
                from += 3
            } else if tag & 3 == 0, length <= longestLiteral {
                move(16, from: from + 1, to: to)
                if length > 16 { move(48, from: from + 17, to: to + 16) }
                from += 1 + length
            } else {
                let offset = (tag >> 5) << 8 | next & 0xff
                length = (tag >> 2 & 7) + 4
                guard tag & 3 == 1, offset >= length, offset <= to - target.lowerBound else {
                    break
                }
                move(16, from: to - offset, to: to)
                from += 2
            }
            to += length
        }
        return (from, to)
    }

    /// Copies forwards in 16-byte steps, so that an overlapping copy can read the bytes that it has just written.
    @inline(__always)
    private static func move(_ size: Int, from: UnsafeRawPointer, to: UnsafeMutableRawPointer) {
        for part in 0..<size / 16 {
            let bytes = from.loadUnaligned(fromByteOffset: part * 16, as: SIMD16<UInt8>.self)
            to.storeBytes(of: bytes, toByteOffset: part * 16, as: SIMD16<UInt8>.self)
        }
    }

    /// Decompresses one element on the slow path, which reads and writes no excess bytes.
    ///
    /// - Returns: Whether the element is valid.
    private static func anyElement(
        _ from: inout UnsafeRawPointer,
        _ sourceEnd: UnsafeRawPointer,
        _ to: inout UnsafeMutableRawPointer,
        in target: Range<UnsafeMutableRawPointer>
    ) -> Bool {
        guard let tag = number(size: 1, &from, sourceEnd) else { return false }
        var length = tag >> 2 + 1
        if tag & 3 == 0 {
            if length > longestLiteral {
                let size = length - longestLiteral
                guard let stored = number(size: size, &from, sourceEnd) else { return false }
                length = stored + 1
            }
            guard length <= sourceEnd - from, length <= target.upperBound - to else { return false }
            to.copyMemory(from: from, byteCount: length)
            from += length
        } else {
            let size = tag & 3 == 3 ? 4 : tag & 3
            guard var offset = number(size: size, &from, sourceEnd) else { return false }
            if size == 1 {
                offset |= (tag >> 5) << 8
                length = (tag >> 2 & 7) + 4
            }
            guard offset > 0, offset <= to - target.lowerBound, length <= target.upperBound - to
            else { return false }
            // Copy byte by byte, because a copy that overlaps its source must repeat the bytes just written.
            for place in to..<to + length {
                place.storeBytes(of: (place - offset).load(as: UInt8.self), as: UInt8.self)
            }
        }
        to += length
        return true
    }

    /// Reads a little-endian integer of `size` bytes, at most four; nil if the source is too short.
    private static func number(
        size: Int,
        _ from: inout UnsafeRawPointer,
        _ sourceEnd: UnsafeRawPointer
    ) -> Int? {
        guard sourceEnd - from >= size else { return nil }
        defer { from += size }
        return UnsafeRawBufferPointer(start: from, count: size).reversed()
            .reduce(0) { $0 << 8 | Int($1) }
    }
}
