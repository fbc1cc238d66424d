internal import MetricsModel

/// The bits of doubles, each XORed with the previous one, in frames of 128.
///
/// This is the idea of Gorilla (Pelkonen et al. 2015), but with the same range of bits for a whole frame, so that a
/// frame can be unpacked without branches. The first value is stored in full (eight bytes). Each frame has these
/// fields:
///
/// | Field | Encoding |
/// | --- | --- |
/// | Width | One byte; bit 7 is set if there is a bitmap; a width of 0 ends the frame |
/// | Number of omitted low bits | One byte |
/// | Bitmap (optional) | One bit per value, set if it differs from the previous value |
/// | XORs | Bit-packed; with a bitmap, only those that are not 0 |
enum XORFrames {
    private static let bitmapFlag: UInt8 = 0x80

    // MARK: Writing

    /// Appends the XOR encoding of a column of doubles to `out`.
    ///
    /// - Parameter patterns: The bit patterns of the doubles. The XORs are computed in place, so the buffer is
    ///   overwritten.
    static func encode(_ patterns: UnsafeMutableBufferPointer<Int64>, into out: inout [UInt8]) {
        guard let base = patterns.baseAddress, patterns.count > 0 else { return }
        out.appendFixed(UInt64(bitPattern: base[0]))
        var index = patterns.count &- 1
        while index > 0 {
            base[index] ^= base[index &- 1]
            index &-= 1
        }
        var start = 1
        while start < patterns.count {
            let count = min(IntegerFrames.frameCount, patterns.count &- start)
            encodeFrame(base + start, count: count, into: &out)
            start &+= count
        }
    }

    private static func encodeFrame(
        _ patterns: UnsafeMutablePointer<Int64>,
        count: Int,
        into out: inout [UInt8]
    ) {
        var union: Int64 = 0
        var changes = 0
        for index in 0..<count {
            union |= patterns[index]
            changes &+= patterns[index] == 0 ? 0 : 1
        }
        guard union != 0 else {
            out.append(0)
            return
        }
        var trailing = union.trailingZeroBitCount
        let width = BitPacking.width(holding: UInt64(bitPattern: union) &>> UInt64(trailing))
        if width == 64 { trailing = 0 }
        let hasBitmap = (count &- changes) &* width > count &+ 8
        out.append(UInt8(width) | (hasBitmap ? bitmapFlag : 0))
        out.append(UInt8(trailing))
        for index in 0..<count {
            patterns[index] = Int64(
                bitPattern: UInt64(bitPattern: patterns[index]) &>> UInt64(trailing)
            )
        }
        if hasBitmap { appendBitmap(patterns, count: count, into: &out) }
        BitPacking.pack(
            patterns,
            count: hasBitmap ? changes : count,
            above: 0,
            width: width,
            into: &out
        )
    }

    /// Appends a bitmap in which each non-zero number has its bit set, and moves the non-zero numbers to the front of
    /// `numbers`.
    private static func appendBitmap(
        _ numbers: UnsafeMutablePointer<Int64>,
        count: Int,
        into out: inout [UInt8]
    ) {
        var kept = 0
        var byte: UInt8 = 0
        for index in 0..<count {
            let number = numbers[index]
            if number != 0 {
                byte |= 1 &<< UInt8(index & 7)
                numbers[kept] = number
                kept &+= 1
            }
            guard index & 7 == 7 || index == count &- 1 else { continue }
            out.append(byte)
            byte = 0
        }
    }

    // MARK: Reading

    /// Reads exactly `count` values into `out`.
    static func decode(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        guard count > 0 else { return }
        out[0] = Int64(bitPattern: try reader.fixed64())
        var start = 1
        while start < count {
            let frame = min(IntegerFrames.frameCount, count &- start)
            try decodeFrame(&reader, count: frame, into: out + start)
            start &+= frame
        }
        var pattern = out[0]
        for index in 1..<max(count, 1) {
            pattern ^= out[index]
            out[index] = pattern
        }
    }

    private static func decodeFrame(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        let offset = reader.offset
        let header = try reader.byte()
        let width = Int(header & ~bitmapFlag)
        guard BitPacking.isValid(width: width), width > 0 || header == 0 else {
            throw .invalidField(.bitWidth, found: UInt64(header), offset: offset)
        }
        guard width > 0 else {
            out.update(repeating: 0, count: count)
            return
        }
        let trailing = try reader.byte()
        guard Int(trailing) &+ width <= 64 else {
            throw .invalidField(.trailingBits, found: UInt64(trailing), offset: offset &+ 1)
        }
        if header & bitmapFlag == 0 {
            try IntegerFrames.unpack(&reader, count: count, above: 0, width: width, into: out)
        } else {
            try unpackSparse(&reader, count: count, width: width, into: out)
        }
        for index in 0..<count { out[index] &<<= Int64(trailing) }
    }

    /// Reads a bitmap and the numbers whose bit is set; all others become 0.
    private static func unpackSparse(
        _ reader: inout ColumnReader,
        count: Int,
        width: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        let bitmap = try reader.take((count &+ 7) &>> 3)
        var bits = 0
        for index in 0..<count { bits &+= Int(bitmap[index &>> 3] &>> UInt8(index & 7)) & 1 }
        try IntegerFrames.unpack(&reader, count: bits, above: 0, width: width, into: out)
        // Move each unpacked number to the position of its bit in the bitmap. The loop runs backwards, so that no
        // number is overwritten before it has been moved.
        var index = count
        while index > 0 {
            index &-= 1
            if bitmap[index &>> 3] &>> UInt8(index & 7) & 1 != 0 {
                bits &-= 1
                out[index] = out[bits]
            } else {
                out[index] = 0
            }
        }
    }
}
