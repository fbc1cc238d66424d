internal import MetricsModel

/// Encodes signed integers with frame-of-reference bit packing, in frames of 128.
///
/// Each frame has its own reference and bit width.
///
/// | Field | Encoding |
/// | --- | --- |
/// | Width | One byte; bit 7 is set if the frame has exceptions |
/// | Reference | Signed varint |
/// | Exception count, if there are exceptions | One byte |
/// | Differences from the reference | Bit-packed; 0 for an exception |
/// | Exceptions | For each, its index as one byte and its full value as a signed varint |
///
/// All additions wrap around.
enum IntegerFrames {
    static let frameCount = 128
    private static let exceptionsFlag: UInt8 = 0x80

    // MARK: Writing

    static func encode(_ values: UnsafeMutableBufferPointer<Int64>, into out: inout [UInt8]) {
        guard let base = values.baseAddress else { return }
        var start = 0
        while start < values.count {
            let count = min(frameCount, values.count &- start)
            encodeFrame(base + start, count: count, into: &out)
            start &+= count
        }
    }

    private static func encodeFrame(
        _ values: UnsafeMutablePointer<Int64>,
        count: Int,
        into out: inout [UInt8]
    ) {
        var lowest = values[0]
        var highest = values[0]
        var sum: Int64 = 0
        for index in 0..<count {
            let value = values[index]
            lowest = min(lowest, value)
            highest = max(highest, value)
            sum &+= value
        }
        let span = UInt64(bitPattern: highest &- lowest)
        let width = BitPacking.width(holding: span)
        // Look for outliers only if the mean is much closer to one end of the range than to the other, which is typical
        // of a frame with outliers.
        if width > 0, width < 56, count >= 16 {
            let aboveLowest = UInt64(bitPattern: sum &- lowest &* Int64(count))
            let belowHighest = span &* UInt64(count) &- aboveLowest
            if min(aboveLowest, belowHighest) &* 8 < span &* UInt64(count) {
                let plan = OutlierPlan(
                    values,
                    count: count,
                    lowest: lowest,
                    highest: highest,
                    outliersAreHigh: aboveLowest <= belowHighest
                )
                if let plan {
                    encodeFrame(values, count: count, with: plan, into: &out)
                    return
                }
            }
        }
        out.append(UInt8(width))
        out.appendSignedVarint(lowest)
        BitPacking.pack(values, count: count, above: lowest, width: width, into: &out)
    }

    /// Writes a frame with exceptions.
    ///
    /// The exceptions in `values` are overwritten with the reference.
    private static func encodeFrame(
        _ values: UnsafeMutablePointer<Int64>,
        count: Int,
        with plan: OutlierPlan,
        into out: inout [UInt8]
    ) {
        out.append(UInt8(plan.width) | exceptionsFlag)
        out.appendSignedVarint(plan.reference)
        out.append(UInt8(plan.exceptionCount))
        var exceptions: [UInt8] = []
        for index in 0..<count where !plan.covers(values[index]) {
            exceptions.append(UInt8(index))
            exceptions.appendSignedVarint(values[index])
            values[index] = plan.reference
        }
        BitPacking.pack(values, count: count, above: plan.reference, width: plan.width, into: &out)
        out.append(contentsOf: exceptions)
    }

    // MARK: Reading

    /// Reads exactly `count` integers into `out`.
    static func decode(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        var start = 0
        while start < count {
            let frame = min(frameCount, count &- start)
            try decodeFrame(&reader, count: frame, into: out + start)
            start &+= frame
        }
    }

    private static func decodeFrame(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        try decodeFrame(&reader, Header(&reader, count: count), count: count, into: out)
    }

    private static func decodeFrame(
        _ reader: inout ColumnReader,
        _ header: Header,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        try unpack(
            &reader,
            count: count,
            above: header.reference,
            width: header.width,
            into: out
        )
        for _ in 0..<header.exceptionCount {
            let index = Int(try reader.byte())
            guard index < count else {
                throw .invalidField(
                    .exceptionIndex,
                    found: UInt64(index),
                    offset: reader.offset &- 1
                )
            }
            out[index] = try reader.signedVarint()
        }
    }

    /// Reads the next frame, and leaves it packed if ``PackedSums`` can read it.
    ///
    /// - Returns: The packed frame; nil if the frame was decoded into `out` instead.
    @inline(__always)
    static func openFrame(
        _ reader: inout ColumnReader,
        count: Int,
        orDecodeInto out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) -> (packed: UnsafeRawPointer, reference: Int64, width: Int)? {
        let header = try Header(&reader, count: count)
        let size = BitPacking.byteCount(of: count, width: header.width)
        // ``PackedSums`` loads eight bytes at a time, so eight readable bytes must follow the frame.
        guard header.exceptionCount == 0, header.width <= PackedSums.widest,
            reader.remaining >= size &+ 8, let packed = reader.rest.baseAddress
        else {
            try decodeFrame(&reader, header, count: count, into: out)
            return nil
        }
        reader.offset &+= size
        return (packed, header.reference, header.width)
    }

    /// Reads `count` (at most 128) packed numbers and adds `reference` to each.
    static func unpack(
        _ reader: inout ColumnReader,
        count: Int,
        above reference: Int64,
        width: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        let size = BitPacking.byteCount(of: count, width: width)
        // Unpacking loads eight bytes at a time, and so reads past the frame. If fewer than eight bytes of input follow
        // the frame, it is unpacked from a padded copy.
        let isPadded = reader.remaining >= size &+ 8
        let packed = try reader.take(size)
        guard let base = packed.baseAddress, size > 0 else {
            out.update(repeating: reference, count: count)
            return
        }
        guard !isPadded else {
            BitPacking.unpack(base, count: count, above: reference, width: width, into: out)
            return
        }
        func unpackCopy(_ scratch: UnsafeMutableRawBufferPointer) {
            guard let copy = scratch.baseAddress else { return }
            scratch.copyMemory(from: packed)
            (copy + size).initializeMemory(as: UInt8.self, repeating: 0, count: 8)
            BitPacking.unpack(copy, count: count, above: reference, width: width, into: out)
        }
        // The copy needs `size` bytes plus 8 bytes of padding. Up to 1024 bytes are allocated on the stack; only frames
        // with the widest values need more.
        if size <= 1016 {
            withUnsafeTemporaryAllocation(byteCount: 1024, alignment: 8, unpackCopy)
        } else {
            withUnsafeTemporaryAllocation(
                byteCount: frameCount &* 8 &+ 8,
                alignment: 8,
                unpackCopy
            )
        }
    }

    /// The fields that precede the packed numbers of a frame.
    private struct Header {
        let width: Int
        let reference: Int64
        let exceptionCount: Int

        @inline(__always)
        init(_ reader: inout ColumnReader, count: Int) throws(ChunkError) {
            let offset = reader.offset
            let header = try reader.byte()
            width = Int(header & ~exceptionsFlag)
            guard BitPacking.isValid(width: width) else {
                throw .invalidField(.bitWidth, found: UInt64(header), offset: offset)
            }
            reference = try reader.signedVarint()
            guard header & exceptionsFlag != 0 else {
                exceptionCount = 0
                return
            }
            exceptionCount = Int(try reader.byte())
            guard exceptionCount <= count else {
                throw .invalidField(
                    .exceptionCount,
                    found: UInt64(exceptionCount),
                    offset: reader.offset &- 1
                )
            }
        }
    }
}
