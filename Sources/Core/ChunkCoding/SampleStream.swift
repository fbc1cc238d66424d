public import MetricsModel

/// The bytes of an open chunk of plain floats: the first sample in full, and for each later one only what
/// changed.
///
/// Each later sample has these fields, in which XOR means the XOR of its value with the previous value:
///
/// | Field | Content |
/// | --- | --- |
/// | Control byte, bit 7 | Set if the time step is unchanged |
/// | Control byte, bits 6–4 | The number of low-order zero bytes of the XOR |
/// | Control byte, bits 3–0 | The number of bytes of the XOR that are stored |
/// | Time, unless bit 7 is set | The change of the time step, as a zigzag varint |
/// | Value | The XOR without the zero bytes at either end |
///
/// A scraped series takes 1 to 4 bytes a sample, and appending changes only the end. Streams are kept in memory and
/// sent in responses to queries, as a chunk of their own kind.
public enum SampleStream {
    /// The encoded size of the first sample, in bytes.
    public static let firstSize = 16
    /// The maximum number of bytes that ``write(step:change:to:)`` may write.
    public static let maximumSize = 19

    public static func writeFirst(
        timestamp: Int64,
        bits: UInt64,
        to target: UnsafeMutableRawPointer
    ) {
        target.storeBytes(of: timestamp, as: Int64.self)
        target.storeBytes(of: bits, toByteOffset: 8, as: UInt64.self)
    }

    /// Writes a sample other than the first one of the stream, and returns its size in bytes.
    ///
    /// - Parameters:
    ///   - step: The time step minus the previous time step (delta of deltas).
    ///   - change: The XOR of the bit patterns of this value and the previous value.
    ///   - target: Room for ``maximumSize`` bytes.
    @inlinable @inline(__always)
    public static func write(
        step: Int64,
        change: UInt64,
        to target: UnsafeMutableRawPointer
    ) -> Int {
        var position = 1
        var control: UInt8 = 0
        if step == 0 {
            control = 0x80
        } else {
            Varint.write(ZigZag.encode(step)) {
                target.storeBytes(of: $0, toByteOffset: position, as: UInt8.self)
                position &+= 1
            }
        }
        // An unchanged value goes through the same code as any other, because the CPU could not predict a branch that
        // tests for it.
        let below = (change.trailingZeroBitCount &>> 3) & 7
        let size = 8 &- below &- (change.leadingZeroBitCount &>> 3)
        control |= UInt8(truncatingIfNeeded: below &<< 4 | size)
        target.storeBytes(
            of: (change &>> UInt64(truncatingIfNeeded: below &<< 3)).littleEndian,
            toByteOffset: position,
            as: UInt64.self
        )
        position &+= size
        target.storeBytes(of: control, as: UInt8.self)
        return position
    }

    /// Reads `count` samples.
    ///
    /// - Parameter bytes: A whole stream, followed by seven readable bytes.
    public static func read(
        _ bytes: UnsafeRawPointer,
        count: Int,
        timestamps: UnsafeMutablePointer<Int64>,
        values: UnsafeMutablePointer<Double>
    ) {
        var timestamp = bytes.loadUnaligned(as: Int64.self)
        var bits = bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self)
        timestamps[0] = timestamp
        values[0] = Double(bitPattern: bits)
        var position = firstSize
        var delta: Int64 = 0
        for index in 1..<max(count, 1) {
            let control = bytes.load(fromByteOffset: position, as: UInt8.self)
            position &+= 1
            if control & 0x80 == 0 {
                let step = Varint.readUnchecked {
                    defer { position &+= 1 }
                    return bytes.load(fromByteOffset: position, as: UInt8.self)
                }
                delta &+= ZigZag.decode(step)
            }
            let size = Int(control & 0x0f)
            if size > 0 {
                let word = UInt64(
                    littleEndian: bytes.loadUnaligned(fromByteOffset: position, as: UInt64.self)
                )
                let mask = UInt64.max &>> UInt64((8 &- size) &<< 3)
                bits ^= (word & mask) &<< UInt64((control &>> 1) & 0x38)
                position &+= size
            }
            timestamp &+= delta
            timestamps[index] = timestamp
            values[index] = Double(bitPattern: bits)
        }
    }

    /// Decodes `count` samples with bounds checks, and appends them to both arrays.
    ///
    /// After an error the arrays are unchanged.
    ///
    /// - Parameter bytes: A whole stream, followed by ``padding`` bytes. Not trusted.
    static func decode(
        _ bytes: UnsafeRawBufferPointer,
        count: Int,
        into timestamps: inout [Int64],
        _ values: inout [Double]
    ) throws(ChunkError) {
        let end = bytes.count - padding
        guard count > 0, end >= firstSize + count - 1 else {
            throw .truncated(offset: 0, needed: firstSize + count - 1, available: max(end, 0))
        }
        let start = (timestamps.count, values.count)
        timestamps.append(contentsOf: repeatElement(0, count: count))
        values.append(contentsOf: repeatElement(0, count: count))
        let (read, position) = timestamps.withUnsafeMutableBufferPointer { timestamps in
            values.withUnsafeMutableBufferPointer { values in
                decode(
                    bytes,
                    into: UnsafeMutableBufferPointer(rebasing: timestamps[start.0...]),
                    UnsafeMutableBufferPointer(rebasing: values[start.1...])
                )
            }
        }
        guard read == count, position == end else {
            timestamps.removeLast(count)
            values.removeLast(count)
            throw .truncated(offset: position, needed: count, available: end)
        }
    }

    /// Decodes samples into `timestamps` and `values` until they are full or the bytes are invalid.
    ///
    /// - Parameters:
    ///   - bytes: At least ``firstSize`` bytes and ``padding``.
    ///   - timestamps: A buffer with room for at least one timestamp.
    /// - Returns: The number of samples, and the offset of the next one in `bytes`.
    private static func decode(
        _ bytes: UnsafeRawBufferPointer,
        into timestamps: UnsafeMutableBufferPointer<Int64>,
        _ values: UnsafeMutableBufferPointer<Double>
    ) -> (count: Int, position: Int) {
        let end = bytes.count - padding
        var timestamp = bytes.loadUnaligned(as: Int64.self)
        var bits = bytes.loadUnaligned(fromByteOffset: 8, as: UInt64.self)
        timestamps[0] = timestamp
        values[0] = Double(bitPattern: bits)
        var position = firstSize
        var delta: Int64 = 0
        for index in 1..<max(timestamps.count, 1) {
            guard position < end else { return (index, position) }
            let control = bytes[position]
            position += 1
            if control & 0x80 == 0 {
                let step = Varint.read {
                    defer { position += 1 }
                    return position < end ? bytes[position] : 0
                }
                guard let step, position <= end else { return (index, min(position, end)) }
                delta &+= ZigZag.decode(step)
            }
            let size = Int(control & 0x0f)
            if size > 0 {
                guard size <= 8, position + size <= end else { return (index, position) }
                let word = UInt64(
                    littleEndian: bytes.loadUnaligned(fromByteOffset: position, as: UInt64.self)
                )
                bits ^=
                    (word & (UInt64.max &>> UInt64((8 - size) << 3)))
                    &<< UInt64((control &>> 1) & 0x38)
                position += size
            }
            let next = timestamp &+ delta
            guard next > timestamp else { return (index, position) }
            timestamp = next
            timestamps[index] = timestamp
            values[index] = Double(bitPattern: bits)
        }
        return (timestamps.count, position)
    }

    /// The number of padding bytes after a stream.
    ///
    /// The decoder loads eight bytes at a time, and may therefore read past the stream's last sample.
    static let padding = 8

    /// Whether an open chunk is an earlier state of another one, before later samples were appended.
    ///
    /// Both arguments are the bytes of chunks of kind ``EncodedChunk/Kind/stream``.
    public static func isPrefix(_ earlier: ArraySlice<UInt8>, of later: ArraySlice<UInt8>) -> Bool {
        guard earlier.count <= later.count, earlier.count > padding,
            earlier.first == EncodedChunk.Kind.stream.rawValue
        else { return false }
        return earlier.dropLast(padding).elementsEqual(later.prefix(earlier.count - padding))
    }
}

extension EncodedChunk {
    /// Creates a chunk from the ``SampleStream`` bytes of an open chunk.
    ///
    /// The bytes are copied, not encoded.
    ///
    /// - Parameter copy: Writes the stream's `size` bytes.
    public init(
        streamOf count: Int,
        minTime: Int64,
        maxTime: Int64,
        size: Int,
        copy: (UnsafeMutableRawPointer) -> Void
    ) {
        let total = Self.size(ofStream: size)
        let bytes = [UInt8](unsafeUninitializedCapacity: total) { target, count in
            Self.writeStream(to: UnsafeMutableBufferPointer(rebasing: target[..<total]), copy: copy)
            count = total
        }
        self.init(minTime: minTime, maxTime: maxTime, count: count, bytes: bytes)
    }

    /// The size in bytes of the chunk that holds a stream of `size` bytes.
    public static func size(ofStream size: Int) -> Int { 1 + size + SampleStream.padding }

    /// Writes a stream chunk into `target`, which must have exactly ``size(ofStream:)`` bytes.
    ///
    /// - Parameter copy: Writes the stream.
    public static func writeStream(
        to target: UnsafeMutableBufferPointer<UInt8>,
        copy: (UnsafeMutableRawPointer) -> Void
    ) {
        guard let base = target.baseAddress else { return }
        base[0] = Kind.stream.rawValue
        copy(UnsafeMutableRawPointer(base + 1))
        (base + target.count - SampleStream.padding).update(
            repeating: 0,
            count: SampleStream.padding
        )
    }
}
