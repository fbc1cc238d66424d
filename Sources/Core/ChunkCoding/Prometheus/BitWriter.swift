/// Writes numbers of any bit width into bytes, most significant bit first, as Prometheus' chunk formats require.
struct BitWriter {
    private(set) var bytes: [UInt8]
    /// The bits that do not fill a whole byte yet, held in the lowest `pendingCount` bits.
    private var pending: UInt64 = 0
    private var pendingCount = 0

    /// - Parameter header: The bytes that precede the bit stream.
    init(header: [UInt8]) { bytes = header }

    /// Writes the low bits of a value.
    ///
    /// - Parameter count: The number of bits to write, at most 64.
    mutating func write(_ value: UInt64, bits count: Int) {
        // Wide values are written in two parts, so that the new bits and up to seven pending bits fit into 64 bits.
        if count > 32 {
            write(value >> 32, bits: count - 32)
            return write(value, bits: 32)
        }
        pending = pending << UInt64(count) | value & (1 << UInt64(count) - 1)
        pendingCount += count
        while pendingCount >= 8 {
            pendingCount -= 8
            bytes.append(UInt8(truncatingIfNeeded: pending >> UInt64(pendingCount)))
        }
    }

    mutating func write(_ value: Double) { write(value.bitPattern, bits: 64) }

    /// Writes whole bytes, which need not start on a byte boundary.
    mutating func write(bytes: [UInt8]) {
        for byte in bytes { write(UInt64(byte), bits: 8) }
    }

    /// Returns the written bytes, with the last byte padded with zero bits.
    func finish() -> [UInt8] {
        guard pendingCount > 0 else { return bytes }
        return bytes + [UInt8(truncatingIfNeeded: pending << UInt64(8 - pendingCount))]
    }

    /// Whether a value fits into a signed field of the given width.
    ///
    /// The range is shifted up by one compared with two's complement: 3 bits hold -3…4 instead of -4…3.
    static func fits(_ value: Int64, bits: Int) -> Bool {
        let half = Int64(1) << Int64(bits - 1)
        return value > -half && value <= half
    }
}

// MARK: Numbers of variable width

extension BitWriter {
    /// The widths in bits in which a variable-width number can be written.
    ///
    /// A prefix code before the number tells which width is used. Each width's prefix is one bit longer than that of
    /// the previous width.
    private static let widths = [3, 6, 9, 12, 18, 25, 56]

    mutating func write(variable value: Int64) {
        write(UInt64(bitPattern: value), isZero: value == 0) { Self.fits(value, bits: $0) }
    }

    mutating func write(variable value: UInt64) {
        write(value, isZero: value == 0) { value >> UInt64($0) == 0 }
    }

    private mutating func write(_ value: UInt64, isZero: Bool, fits: (Int) -> Bool) {
        guard !isZero else { return write(0, bits: 1) }
        guard let step = Self.widths.firstIndex(where: fits) else {
            write(0xff, bits: 8)
            return write(value, bits: 64)
        }
        // The prefix consists of `step + 1` set bits, followed by a zero bit.
        write(UInt64(1) << UInt64(step + 2) - 2, bits: step + 2)
        write(value, bits: Self.widths[step])
    }
}

/// Writes each float as its XOR with the previous float (Gorilla paper, section 4.1.2).
struct XORDifference {
    private var last: UInt64
    /// The current XOR window, which is the range of an XOR's bits that gets written.
    ///
    /// The window is given as the numbers of leading and trailing zero bits outside it. It is nil until the first
    /// non-zero XOR is written.
    private var window: (leading: Int, trailing: Int)?

    init(after value: Double) { last = value.bitPattern }

    /// - Parameters:
    ///   - lastWindow: The prefix code of a value that reuses the current XOR window.
    ///   - newWindow: The prefix code of a value that starts a new XOR window.
    mutating func write(
        _ value: Double,
        lastWindow: (code: UInt64, bits: Int) = (0b10, 2),
        newWindow: (code: UInt64, bits: Int) = (0b11, 2),
        to bits: inout BitWriter
    ) {
        let difference = value.bitPattern ^ last
        last = value.bitPattern
        guard difference != 0 else { return bits.write(0, bits: 1) }
        // The field for the number of leading zeros has five bits, so the number is capped at 31.
        let leading = min(difference.leadingZeroBitCount, 31)
        let trailing = difference.trailingZeroBitCount
        if let window, leading >= window.leading, trailing >= window.trailing {
            bits.write(lastWindow.code, bits: lastWindow.bits)
            bits.write(
                difference >> UInt64(window.trailing),
                bits: 64 - window.leading - window.trailing
            )
            return
        }
        let size = 64 - leading - trailing
        bits.write(newWindow.code, bits: newWindow.bits)
        bits.write(UInt64(leading), bits: 5)
        // The field has six bits, so a size of 64 is written as 0.
        bits.write(UInt64(size), bits: 6)
        bits.write(difference >> UInt64(trailing), bits: size)
        window = (leading, trailing)
    }
}
