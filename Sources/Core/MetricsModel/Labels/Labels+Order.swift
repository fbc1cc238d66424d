extension Labels: Comparable {
    /// Orders label sets as in query results: by first name, first value, second name, and so on.
    ///
    /// A label set that is a prefix of another one comes first.
    public static func < (left: Labels, right: Labels) -> Bool { left.order(to: right) < 0 }

    /// Compares two label sets; the result is negative if these labels come before `other`, and zero if they are equal.
    public func order(to other: Labels) -> Int {
        key.withUnsafeBufferPointer { left in
            other.key.withUnsafeBufferPointer { right in SeriesKey.order(left, right) }
        }
    }
}

extension SeriesKey {
    /// Compares canonical keys.
    ///
    /// Series of one metric have most labels in common. All labels before the first byte that differs are
    /// equal, so only the label with that byte is compared by name and value.
    fileprivate static func order(
        _ left: UnsafeBufferPointer<UInt8>,
        _ right: UnsafeBufferPointer<UInt8>
    ) -> Int {
        let common = commonPrefix(left, right)
        // Keys consist of whole labels, so a key that is a prefix of another one has fewer labels.
        guard common < left.count, common < right.count else { return left.count - right.count }
        let start = labelStart(before: common, in: left)
        var cursors = (LabelCursor(left, from: start), LabelCursor(right, from: start))
        guard let (rightName, rightValue) = cursors.1.next() else { return 1 }
        guard let (leftName, leftValue) = cursors.0.next() else { return -1 }
        let names = compareBytes(leftName, rightName)
        return names != 0 ? names : compareBytes(leftValue, rightValue)
    }

    /// The length in bytes of the common prefix of two keys.
    private static func commonPrefix(
        _ left: UnsafeBufferPointer<UInt8>,
        _ right: UnsafeBufferPointer<UInt8>
    ) -> Int {
        let count = min(left.count, right.count)
        let leftBytes = UnsafeRawBufferPointer(left)
        let rightBytes = UnsafeRawBufferPointer(right)
        var offset = 0
        while count - offset >= 32,
            leftBytes.loadUnaligned(fromByteOffset: offset, as: SIMD4<UInt64>.self)
                == rightBytes.loadUnaligned(fromByteOffset: offset, as: SIMD4<UInt64>.self)
        {
            offset += 32
        }
        while count - offset >= 8 {
            let leftWord = leftBytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            let rightWord = rightBytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            if leftWord != rightWord {
                let difference = UInt64(littleEndian: leftWord) ^ UInt64(littleEndian: rightWord)
                return offset + difference.trailingZeroBitCount / 8
            }
            offset += 8
        }
        while offset < count, left[offset] == right[offset] { offset += 1 }
        return offset
    }

    /// The beginning of the label that contains a given byte of a canonical key.
    private static func labelStart(
        before offset: Int,
        in key: UnsafeBufferPointer<UInt8>
    ) -> Int {
        var start = 0
        while true {
            // A label begins with a tag byte and its length. The length nearly always fits into one byte.
            while start &+ 1 < offset, key[start &+ 1] < 0x80 {
                let next = start &+ 2 &+ Int(key[start &+ 1])
                guard next <= offset else { return start }
                start = next
            }
            var position = start + 1
            var length = 0
            var shift = 0
            while position < key.count, shift < 28 {
                let byte = key[position]
                position += 1
                length |= Int(byte & 0x7f) << shift
                if byte < 0x80 { break }
                shift += 7
            }
            guard position + length <= offset else { return start }
            start = position + length
        }
    }
}
