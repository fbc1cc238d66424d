internal import MetricsModel

/// A column of integers, stored as run-length encoded differences (steps) between consecutive values.
///
/// The samples of a scrape have the same time and often consecutive references, so a few bytes hold a whole column.
struct StepBytes {
    /// The buffer; only the first `size` bytes are valid.
    private var bytes: [UInt8] = []
    private(set) var size = 0
    private var previous: Int64 = 0
    private var step: Int64 = 0
    /// The length of the current run of equal steps.
    private var count: UInt64 = 0

    @inline(__always)
    mutating func add(_ values: some Sequence<some FixedWidthInteger>) {
        // Work on local copies of the properties, so that the compiler can keep them in registers.
        var (previous, count) = (previous, count)
        for value in values {
            let next = Int64(value) &- previous
            previous = Int64(value)
            if next != step {
                endRun(of: count)
                (step, count) = (next, 0)
            }
            count &+= 1
        }
        (self.previous, self.count) = (previous, count)
    }

    /// Appends the encoded column to `record`, and starts a new, empty column.
    mutating func finish(into record: inout [UInt8]) {
        endRun(of: count)
        record.append(contentsOf: bytes[..<size])
        reset()
    }

    mutating func reset() {
        size = 0
        previous = 0
        step = 0
        count = 0
    }

    /// Writes one run of equal steps.
    ///
    /// | Field | Content |
    /// | --- | --- |
    /// | First byte, bit 0 | Set if the step repeats |
    /// | First byte, bits 1–6 | The lowest six bits of the zigzag-encoded step |
    /// | First byte, bit 7 | Set if the step has higher bits |
    /// | Varint, if bit 7 is set | The higher bits of the step |
    /// | Varint, if bit 0 is set | `count - 1` |
    private mutating func endRun(of count: UInt64) {
        guard count > 0 else { return }
        if bytes.count - size < Self.maximumRunSize {
            bytes.append(contentsOf: repeatElement(0, count: max(bytes.count, 1024)))
        }
        let step = ZigZag.encode(step)
        let isRepeated: UInt8 = count > 1 ? 1 : 0
        let first = UInt8(truncatingIfNeeded: step & 0x3f) &<< 1 | isRepeated
        append(step < 0x40 ? first : first | 0x80)
        if step >= 0x40 { append(varint: step &>> 6) }
        if count > 1 { append(varint: count &- 1) }
    }

    private static let maximumRunSize = 20

    private mutating func append(_ byte: UInt8) {
        bytes[size] = byte
        size &+= 1
    }

    private mutating func append(varint value: UInt64) {
        Varint.write(value) { append($0) }
    }
}

extension RecordScanner {
    /// Reads `count` integers that ``StepBytes`` has written.
    mutating func steps(
        _ count: Int,
        _ body: (_ value: Int64, _ offset: Int) throws(LogRecordError) -> Void
    ) throws(LogRecordError) {
        var value: Int64 = 0
        var left = count
        while left > 0 {
            let start = offset
            let first = try byte()
            var step = UInt64(first &>> 1 & 0x3f)
            if first & 0x80 != 0 {
                let rest = try varint()
                guard rest < 1 &<< 58 else { throw .varintTooLong(offset: start) }
                step |= rest &<< 6
            }
            let repeats = first & 1 == 0 ? 0 : try varint()
            guard repeats < left else { throw .countTooLarge(repeats, offset: start) }
            for _ in 0...repeats {
                value &+= ZigZag.decode(step)
                try body(value, start)
            }
            left -= Int(repeats) + 1
        }
    }
}
