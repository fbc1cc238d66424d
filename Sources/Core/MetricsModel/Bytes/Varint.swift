/// Encodes and decodes varints, which store a number in groups of seven bits, least significant group first.
///
/// Each byte holds one group, and its top bit is set if another byte follows.
///
/// Callers pass a closure that appends or reads one byte. The functions are always inlined, so they are fast enough for
/// per-sample loops.
@usableFromInline
package enum Varint {
    /// The number of bytes that a value takes, from 1 to 10.
    @inlinable @inline(__always)
    package static func size(of value: UInt64) -> Int {
        value < 0x80 ? 1 : (70 &- value.leadingZeroBitCount) / 7
    }

    @inlinable @inline(__always)
    package static func write(_ value: UInt64, with append: (UInt8) -> Void) {
        var rest = value
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest &>>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }

    /// Reads at most ten bytes; returns nil if the number has more than 64 bits.
    @inlinable @inline(__always)
    package static func read<Failure>(
        from next: () throws(Failure) -> UInt8
    ) throws(Failure) -> UInt64? {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            let byte = try next()
            // Nine bytes hold 63 bits, so the tenth byte may add only one bit.
            guard shift < 63 || byte <= 1 else { return nil }
            value |= UInt64(byte & 0x7f) &<< shift
            guard byte >= 0x80 else { return value }
            shift &+= 7
        }
    }

    /// Reads a number that this process has written or checked, without a limit on its length.
    @inlinable @inline(__always)
    package static func readUnchecked(from next: () -> UInt8) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            let byte = next()
            value |= UInt64(byte & 0x7f) &<< shift
            guard byte >= 0x80 else { return value }
            shift &+= 7
        }
    }
}
