/// A float that is stored as its difference from the one before (Gorilla paper, section 4.1.2).
struct XORValue {
    var pattern: UInt64 = 0
    /// The window: how many bits the last difference had, and how many zeros followed them.
    private var width = 64
    private var trailing = 0

    @inline(__always)
    var value: Double { Double(bitPattern: pattern) }

    /// Reads the next value with the prefixes of XOR chunks and of histograms.
    @inline(__always)
    mutating func read(from bits: inout BitReader) {
        let prefix = bits.ones(limit: 2)
        if prefix > 0 { readDifference(from: &bits, hasWindow: prefix == 2) }
    }

    /// - Parameter hasWindow: Whether a new window comes first.
    @inline(__always)
    mutating func readDifference(from bits: inout BitReader, hasWindow: Bool) {
        if hasWindow {
            let window = Int(truncatingIfNeeded: bits.read(11))
            // 0 stands for 64.
            width = (window &- 1) & 63 &+ 1
            trailing = 64 &- window &>> 6 &- width
            if trailing < 0 { bits.isInvalid = true }
        }
        pattern ^= bits.read(width) &<< UInt64(truncatingIfNeeded: trailing)
    }
}
