/// How a series key differs from the key before it.
///
/// Successive series mostly differ in the value of one label. Each key is therefore stored as the lengths of the prefix
/// and suffix that it shares with the previous key, plus the bytes between them.
package struct KeyDifference {
    /// The length in bytes of the common prefix of the two keys.
    package let prefix: Int
    /// The length in bytes of the common suffix of the two keys, without any bytes that belong to the common prefix.
    package let suffix: Int

    package init(_ key: UnsafeRawBufferPointer, after before: UnsafeRawBufferPointer) {
        let shortest = min(key.count, before.count)
        var prefix = 0
        while prefix + 8 <= shortest, Self.areEqual(key, prefix, before, prefix) { prefix += 8 }
        while prefix < shortest, key[prefix] == before[prefix] { prefix += 1 }
        let (end, endBefore) = (key.count, before.count)
        var suffix = 0
        while prefix + suffix + 8 <= shortest,
            Self.areEqual(key, end - suffix - 8, before, endBefore - suffix - 8)
        {
            suffix += 8
        }
        while prefix + suffix < shortest, key[end - suffix - 1] == before[endBefore - suffix - 1] {
            suffix += 1
        }
        self.prefix = prefix
        self.suffix = suffix
    }

    /// Whether the eight bytes of `key` at `offset` equal the eight bytes of `before` at `offsetBefore`.
    private static func areEqual(
        _ key: UnsafeRawBufferPointer,
        _ offset: Int,
        _ before: UnsafeRawBufferPointer,
        _ offsetBefore: Int
    ) -> Bool {
        key.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
            == before.loadUnaligned(fromByteOffset: offsetBefore, as: UInt64.self)
    }
}

extension ByteReader {
    /// Reads a ``KeyDifference`` and applies it to `key`, which holds the previous key.
    ///
    /// - Returns: The number of bytes that the new key shares with the previous key, in their common prefix and suffix
    ///   together.
    @discardableResult
    package mutating func keyDifference(applyingTo key: inout [UInt8]) throws(Failure) -> Int {
        let prefix = Int(clamping: try varint())
        let suffix = Int(clamping: try varint())
        let rest = try take(Int(clamping: try varint()))
        guard prefix <= key.count, suffix <= key.count - prefix else {
            throw .truncated(offset: offset, needed: prefix, available: key.count)
        }
        key.replaceSubrange(prefix..<key.count - suffix, with: rest)
        return prefix + suffix
    }
}
