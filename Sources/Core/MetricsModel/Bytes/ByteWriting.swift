/// Appends the fields that Engram's binary formats have in common; ``ByteReader`` reads them.
extension [UInt8] {
    /// Appends a base-128 varint, least significant group first.
    @inlinable
    package mutating func appendVarint(_ value: UInt64) {
        Varint.write(value) { append($0) }
    }

    /// Appends a signed number as a ``ZigZag`` varint, which is short for small magnitudes of either sign.
    @inlinable
    package mutating func appendSignedVarint(_ value: Int64) {
        appendVarint(ZigZag.encode(value))
    }

    /// Appends all bytes of a fixed-width integer, least significant byte first.
    @inlinable
    package mutating func appendFixed(_ value: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: value.littleEndian) { append(contentsOf: $0) }
    }
}

/// Maps signed numbers to unsigned ones so that small magnitudes stay small: 0, −1, 1, −2 … become 0, 1, 2, 3
/// ….
@usableFromInline
package enum ZigZag {
    @inlinable
    package static func encode(_ value: Int64) -> UInt64 {
        UInt64(bitPattern: (value &<< 1) ^ (value &>> 63))
    }

    @inlinable
    package static func decode(_ value: UInt64) -> Int64 {
        Int64(bitPattern: (value &>> 1) ^ (0 &- (value & 1)))
    }
}
