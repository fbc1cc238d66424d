/// Bit-packs numbers of a fixed width, beginning at the lowest bit of the first byte.
///
/// Allowed widths are 0 … 57 and 64. A number of up to 57 bits can be read with one unaligned 64-bit load;
/// wider numbers take eight whole bytes.
enum BitPacking {
    /// The largest width in bits at which a number always fits into eight bytes, even if it starts at the last bit of a
    /// byte.
    static let widestPacked = 57

    /// Returns the smallest allowed width that holds `largest`.
    static func width(holding largest: UInt64) -> Int {
        let bits = 64 &- largest.leadingZeroBitCount
        return bits > widestPacked ? 64 : bits
    }

    static func isValid(width: Int) -> Bool {
        (0...widestPacked).contains(width) || width == 64
    }

    static func byteCount(of count: Int, width: Int) -> Int {
        (count &* width &+ 7) &>> 3
    }

    /// Appends `count` numbers after subtracting `reference`.
    ///
    /// Each difference must fit into `width` bits.
    static func pack(
        _ values: UnsafePointer<Int64>,
        count: Int,
        above reference: Int64,
        width: Int,
        into out: inout [UInt8]
    ) {
        guard width > 0, count > 0 else { return }
        let size = byteCount(of: count, width: width)
        let start = out.count
        out.append(contentsOf: repeatElement(0, count: size))
        out.withUnsafeMutableBytes { whole in
            guard let base = whole.baseAddress else { return }
            let target = base + start
            if width <= widestPacked {
                packNarrow(values, count: count, above: reference, width: width, into: target)
                return
            }
            for index in 0..<count {
                let value = UInt64(bitPattern: values[index] &- reference)
                target.storeBytes(of: value.littleEndian, toByteOffset: index &* 8, as: UInt64.self)
            }
        }
    }

    /// Packs numbers with a width of 1 … 57 bits, and writes exactly ``byteCount(of:width:)`` bytes at `start`.
    @inline(__always)
    private static func packNarrow(
        _ values: UnsafePointer<Int64>,
        count: Int,
        above reference: Int64,
        width: Int,
        into start: UnsafeMutableRawPointer
    ) {
        var target = start
        var word: UInt64 = 0
        var filled = 0
        for index in 0..<count {
            let value = UInt64(bitPattern: values[index] &- reference)
            word |= value &<< UInt64(truncatingIfNeeded: filled)
            filled &+= width
            guard filled >= 64 else { continue }
            target.storeBytes(of: word.littleEndian, as: UInt64.self)
            target += 8
            filled &-= 64
            // Start the next word with the bits of the value that did not fit. The shift is the number of bits that did
            // fit, which is at most 57 and so below 64.
            word = value &>> UInt64(truncatingIfNeeded: width &- filled)
        }
        while filled > 0 {
            target.storeBytes(of: UInt8(truncatingIfNeeded: word), as: UInt8.self)
            target += 1
            word &>>= 8
            filled &-= 8
        }
    }

    /// Reads `count` numbers, adds `reference` to each, and writes them to `out`.
    ///
    /// - Parameters:
    ///   - packed: The packed numbers and at least eight more readable bytes.
    ///   - width: A valid width.
    static func unpack(
        _ packed: UnsafeRawPointer,
        count: Int,
        above reference: Int64,
        width: Int,
        into out: UnsafeMutablePointer<Int64>
    ) {
        switch width {
        case 0:
            out.update(repeating: reference, count: count)
        case 64:
            for index in 0..<count {
                let word = packed.loadUnaligned(fromByteOffset: index &* 8, as: Int64.self)
                out[index] = Int64(littleEndian: word) &+ reference
            }
        default:
            // Each group of eight numbers starts on a byte boundary.
            let end = width <= 8 ? count & ~7 : 0
            unpackNarrow(packed, 0..<end, above: reference, width: width, into: out)
            unpackEach(packed, end..<count, above: reference, width: width, into: out)
        }
    }

    @inline(__always)
    private static func unpackEach(
        _ packed: UnsafeRawPointer,
        _ indexes: Range<Int>,
        above reference: Int64,
        width: Int,
        into out: UnsafeMutablePointer<Int64>
    ) {
        let mask = (1 &<< Int64(width)) &- 1
        var bit = indexes.lowerBound &* width
        for index in indexes {
            let word = packed.loadUnaligned(fromByteOffset: bit &>> 3, as: Int64.self)
            let value = (Int64(littleEndian: word) &>> Int64(bit & 7)) & mask
            out[index] = value &+ reference
            bit &+= width
        }
    }

    /// Unpacks numbers of at most 8 bits by loading eight at a time, which is twice as fast as loading each one.
    ///
    /// - Parameter indexes: A range whose bounds are multiples of 8.
    @inline(__always)
    private static func unpackNarrow(
        _ packed: UnsafeRawPointer,
        _ indexes: Range<Int>,
        above reference: Int64,
        width: Int,
        into out: UnsafeMutablePointer<Int64>
    ) {
        let mask = (1 &<< Int64(width)) &- 1
        var source = packed + (indexes.lowerBound &>> 3) &* width
        for start in stride(from: indexes.lowerBound, to: indexes.upperBound, by: 8) {
            var word = UInt64(littleEndian: source.loadUnaligned(as: UInt64.self))
            for index in start..<start &+ 8 {
                out[index] = (Int64(truncatingIfNeeded: word) & mask) &+ reference
                word &>>= UInt64(width)
            }
            source += width
        }
    }
}
