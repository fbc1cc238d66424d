/// Reads fields from untrusted bytes, with a bounds check before each read.
///
/// The reader must not outlive the closure that provides the bytes. Each format supplies its own error type, as in
/// `ByteReader<ChunkError>`, and adds methods for its own fields in an extension.
@usableFromInline
package struct ByteReader<Failure: ByteReadingError> {
    @usableFromInline let bytes: UnsafeRawBufferPointer
    /// Bytes read so far.
    @usableFromInline package var offset = 0

    @inlinable
    package init(_ bytes: UnsafeRawBufferPointer) {
        self.bytes = bytes
    }

    /// Bytes not read yet.
    @inlinable package var remaining: Int { bytes.count &- offset }

    /// The bytes not read yet; they are not copied.
    @inlinable package var rest: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: bytes[offset...])
    }

    @inlinable
    @inline(__always)
    package mutating func byte() throws(Failure) -> UInt8 {
        guard remaining > 0 else { throw truncated(needed: 1) }
        defer { offset &+= 1 }
        return bytes[offset]
    }

    /// Reads eight bytes, least significant first.
    @inlinable
    package mutating func fixed64() throws(Failure) -> UInt64 {
        guard remaining >= 8 else { throw truncated(needed: 8) }
        defer { offset &+= 8 }
        return UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self))
    }

    /// Reads a base-128 varint, least significant group first, of at most ten bytes.
    @inlinable
    @inline(__always)
    package mutating func varint() throws(Failure) -> UInt64 {
        guard remaining > 0, bytes[offset] < 0x80 else { return try longVarint() }
        defer { offset &+= 1 }
        return UInt64(bytes[offset])
    }

    @inlinable
    mutating func longVarint() throws(Failure) -> UInt64 {
        let start = offset
        let value = try Varint.read { () throws(Failure) in try byte() }
        guard let value else { throw .varintTooLong(offset: start) }
        return value
    }

    /// Reads a signed number that is encoded as a ``ZigZag`` varint.
    @inlinable
    package mutating func signedVarint() throws(Failure) -> Int64 {
        ZigZag.decode(try varint())
    }

    /// Consumes the next `size` bytes and returns them without copying; `size` must not be negative.
    @inlinable
    package mutating func take(_ size: Int) throws(Failure) -> UnsafeRawBufferPointer {
        guard remaining >= size else { throw truncated(needed: size) }
        defer { offset &+= size }
        return UnsafeRawBufferPointer(rebasing: bytes[offset..<(offset &+ size)])
    }

    @inlinable
    func truncated(needed: Int) -> Failure {
        .truncated(offset: offset, needed: needed, available: remaining)
    }
}

/// The errors that all our formats have in common.
@usableFromInline
package protocol ByteReadingError: Error {
    /// The error for input that ends too early: a field of `needed` bytes starts at `offset`, but only `available`
    /// bytes are left.
    static func truncated(offset: Int, needed: Int, available: Int) -> Self
    /// A varint at `offset` is longer than ten bytes or does not fit 64 bits.
    static func varintTooLong(offset: Int) -> Self
}
