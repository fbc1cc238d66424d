internal import CHashing

/// A remote-write 1.0 series in the layout that Prometheus sends: labels followed by exactly one sample.
///
/// Only the tag of the first label and the sample at the end are read; the bytes between them are assumed to be labels.
/// This is five times as fast as parsing each field.
struct ScrapedSeries {
    /// The byte range before the sample; it may contain other fields among the labels.
    let labels: Range<Int>
    /// The timestamp in milliseconds.
    ///
    /// It lies between the years 1971 and 2109, because only timestamps in that range have a varint of six bytes.
    let timestamp: Int64
    let value: Double
    /// The offset of the next field of the request.
    let end: Int

    /// The field tag of a series in a request, and of a label in a series.
    private static let firstFieldTag: UInt8 = 0x0a
    /// The size of an encoded sample field in bytes, and its first three bytes as a little-endian number.
    ///
    /// | Bytes | Content |
    /// | --- | --- |
    /// | 2 | The field's tag and length |
    /// | 9 | The value's tag and the value |
    /// | 7 | The timestamp's tag and the timestamp |
    private static let sample = (size: 18, firstBytes: 0x09_1012 as UInt32)
    /// The size and the first three bytes of a sample field whose value is 0 and therefore omitted by protobuf.
    private static let zeroSample = (size: 9, firstBytes: 0x10_0712 as UInt32)

    /// Reads the request field at `position`; nil if it is not a series in this layout.
    @inline(__always)
    init?(at position: Int, in body: UnsafeRawBufferPointer) {
        guard body.count &- position >= 3, body[position] == Self.firstFieldTag,
            let base = body.baseAddress
        else { return nil }
        let (low, high) = (Int(body[position &+ 1]), Int(body[position &+ 2]))
        let start = position &+ (low < 0x80 ? 2 : 3)
        let size = low < 0x80 ? low : low & 0x7f | high << 7
        end = start &+ size
        // Prefetch the bytes around the end of the third series after this one, assuming that all series have about the
        // same size.
        engram_prefetch(base + (start &+ 4 &* size))
        guard size < 1 << 14, size > Self.sample.size, end <= body.count,
            body[start] == Self.firstFieldTag,
            let sampleSize = Self.sampleSize(endingAt: base + end, within: size),
            // Check that no other sample precedes this one.
            Self.sampleSize(endingAt: base + end - sampleSize, within: size &- sampleSize) == nil
        else { return nil }
        let last = UInt64(littleEndian: (base + end - 8).loadUnaligned(as: UInt64.self))
        // Check the timestamp's field tag, and that the continuation bits are those of a six-byte varint.
        guard last & 0x8080_8080_8080_ff00 == 0x0080_8080_8080_1000 else { return nil }
        let bits = UInt64(littleEndian: (base + end - 15).loadUnaligned(as: UInt64.self))
        labels = start..<end &- sampleSize
        timestamp = Int64(bitPattern: WireReader.decodeVarint(last >> 16, terminators: 1 << 47))
        value = sampleSize == Self.sample.size ? Double(bitPattern: bits) : 0
    }

    /// The size of the sample field that appears to end at `end`, judged by its first bytes; nil if there is none.
    @inline(__always)
    private static func sampleSize(endingAt end: UnsafeRawPointer, within size: Int) -> Int? {
        func has(_ form: (size: Int, firstBytes: UInt32)) -> Bool {
            guard size >= form.size else { return false }
            let bytes = UInt32(littleEndian: (end - form.size).loadUnaligned(as: UInt32.self))
            return bytes & 0xff_ffff == form.firstBytes
        }
        return has(sample) ? sample.size : has(zeroSample) ? zeroSample.size : nil
    }
}
