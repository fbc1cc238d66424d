/// A float that is stored as its XOR with the previous value (Gorilla paper, section 4.1.2).
struct XORValue {
    var pattern: UInt64 = 0
    /// The number of bits in the current window, which is the part of the XOR that is stored.
    ///
    /// `trailing` is the number of zero bits that follow the window.
    private var width = 64
    private var trailing = 0

    @inline(__always)
    var value: Double { Double(bitPattern: pattern) }

    /// Reads the next value, using the control bits of XOR chunks and histogram chunks.
    @inline(__always)
    mutating func read(from bits: inout BitReader) {
        let prefix = bits.ones(limit: 2)
        if prefix > 0 { readDifference(from: &bits, hasWindow: prefix == 2) }
    }

    /// - Parameter hasWindow: Whether the leading-zero count and width of a new window precede the XOR bits.
    @inline(__always)
    mutating func readDifference(from bits: inout BitReader, hasWindow: Bool) {
        if hasWindow {
            let window = Int(truncatingIfNeeded: bits.read(11))
            // A stored width of 0 means 64.
            width = (window &- 1) & 63 &+ 1
            trailing = 64 &- window &>> 6 &- width
            if trailing < 0 { bits.isInvalid = true }
        }
        pattern ^= bits.read(width) &<< UInt64(truncatingIfNeeded: trailing)
    }
}
