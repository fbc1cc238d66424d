internal import Glibc

/// Reads the labels of a series key one after the other, without copying.
///
/// The cursor stops at the first malformed label, and ``position`` is then the offset at which that label begins.
public struct LabelCursor {
    @usableFromInline let bytes: UnsafeBufferPointer<UInt8>
    @usableFromInline var start = 0

    /// Offset of the next label.
    @inlinable public var position: Int { start }

    public init(_ bytes: UnsafeBufferPointer<UInt8>) { self.bytes = bytes }

    /// Begins at a label in the middle of a key.
    ///
    /// - Precondition: `position` is the beginning of a label, or the end.
    init(_ bytes: UnsafeBufferPointer<UInt8>, from position: Int) {
        self.bytes = bytes
        start = position
    }

    /// The next label; nil at the end, or if that label is malformed.
    @inlinable
    public mutating func next() -> (
        name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>
    )? {
        let left = bytes.count &- start
        guard left > 0, let base = bytes.baseAddress else { return nil }
        // Fast path: in nearly all labels, the lengths of the label, its name and its value fit into one byte each.
        let label = base + start
        guard left >= 6, label[0] == 0x0a, label[2] == 0x0a else { return anyLabel() }
        let (size, nameCount) = (Int(label[1]), Int(label[3]))
        let valueCount = size &- nameCount &- 4
        guard size < 0x80, size &+ 2 <= left, valueCount >= 0, label[nameCount &+ 4] == 0x12,
            Int(label[nameCount &+ 5]) == valueCount
        else { return anyLabel() }
        start &+= size &+ 2
        return (
            UnsafeBufferPointer(start: label + 4, count: nameCount),
            UnsafeBufferPointer(start: label + nameCount + 6, count: valueCount)
        )
    }

    /// Reads the next label, with lengths of any size.
    @usableFromInline @inline(never)
    mutating func anyLabel() -> (
        name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>
    )? {
        var offset = start
        guard let length = field(0x0a, &offset, bytes.count) else { return nil }
        let end = offset + length
        guard let nameLength = field(0x0a, &offset, end) else { return nil }
        let name = UnsafeBufferPointer(rebasing: bytes[offset..<offset + nameLength])
        offset += nameLength
        guard let valueLength = field(0x12, &offset, end), offset + valueLength == end else {
            return nil
        }
        start = end
        return (name, UnsafeBufferPointer(rebasing: bytes[offset..<end]))
    }

    /// Reads the byte `tag` and the varint length that follows it, and returns the length.
    ///
    /// Returns nil if the tag differs, if the varint is invalid, or if a field of that length would extend past `end`.
    private func field(_ tag: UInt8, _ offset: inout Int, _ end: Int) -> Int? {
        guard offset < end, bytes[offset] == tag else { return nil }
        offset += 1
        var length = 0
        var shift = 0
        // The varint is limited to four bytes, which allow lengths of up to 256 MiB. No label set is larger.
        while offset < end, shift < 28 {
            let byte = bytes[offset]
            offset += 1
            length |= Int(byte & 0x7f) << shift
            if byte < 0x80 {
                // A varint with redundant zero groups is refused, because the same labels could otherwise have two
                // different series keys.
                guard byte != 0 || shift == 0 else { return nil }
                return length <= end - offset ? length : nil
            }
            shift += 7
        }
        return nil
    }
}

/// Compares two byte strings like `memcmp`.
///
/// If one is a prefix of the other, it comes first.
public func compareBytes(
    _ left: UnsafeBufferPointer<UInt8>,
    _ right: UnsafeBufferPointer<UInt8>
) -> Int {
    let common = min(left.count, right.count)
    if common > 0, let left = left.baseAddress, let right = right.baseAddress {
        let order = memcmp(left, right, common)
        if order != 0 { return Int(order) }
    }
    return left.count - right.count
}
