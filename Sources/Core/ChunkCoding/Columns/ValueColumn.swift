public import MetricsModel

/// Encodes and decodes the float values of one series losslessly.
///
/// | Bits of the first byte | Meaning |
/// | --- | --- |
/// | 7–4 | Format version |
/// | 3 | Set if exceptions follow the body |
/// | 2–0 | Encoding: 0 for a constant, 1 for integers divided by a power of ten, 2 for XOR |
///
/// `docs/reference/formats/chunk.md` describes every byte.
public enum ValueColumn {
    static let version: UInt8 = 1
    private static let exceptionsFlag: UInt8 = 0x08

    // MARK: Writing

    /// Appends the column to `out` in the lossless encoding that is expected to be smallest.
    public static func encode(_ values: Span<Double>, into out: inout [UInt8]) {
        values.withUnsafeBufferPointer { encode($0, into: &out) }
    }

    private static func encode(_ values: UnsafeBufferPointer<Double>, into out: inout [UInt8]) {
        if isConstant(values) {
            appendConstant(values.first ?? 0, exceptions: ValueExceptions(), into: &out)
            return
        }
        withUnsafeTemporaryAllocation(of: Int64.self, capacity: values.count) { scratch in
            scratch.initialize(repeating: 0)
            guard let integers = scratch.baseAddress else { return }
            var exceptions = ValueExceptions()
            let exponent = DecimalScaling.scale(values, into: integers, exceptions: &exceptions)
            guard let exponent else {
                appendXOR(values, scratch: scratch, into: &out)
                return
            }
            let start = out.count
            appendDecimal(scratch, exponent: exponent, exceptions: exceptions, into: &out)
            // With many exceptions, the decimal encoding can be longer than the XOR encoding. In that case, encode the
            // values both ways and keep the shorter result.
            if exceptions.count &* 16 > values.count {
                var other: [UInt8] = []
                appendXOR(values, scratch: scratch, into: &other)
                if other.count < out.count &- start {
                    out.replaceSubrange(start..., with: other)
                }
            }
        }
    }

    private static func isConstant(_ values: UnsafeBufferPointer<Double>) -> Bool {
        guard let first = values.first?.bitPattern else { return true }
        // Comparing the last value first rules out most columns that are not constant.
        guard values[values.count &- 1].bitPattern == first else { return false }
        return values.allSatisfy { $0.bitPattern == first }
    }

    private static func appendHeader(
        _ encoding: Encoding,
        exceptions: ValueExceptions,
        into out: inout [UInt8]
    ) {
        let flag = exceptions.isEmpty ? 0 : exceptionsFlag
        out.append(version &<< 4 | flag | encoding.rawValue)
    }

    /// Appends a constant column, whose value is stored as a varint of its byte-swapped bit pattern.
    ///
    /// A round number has zeros in its low bytes. The swap turns them into leading zeros, which a varint omits.
    private static func appendConstant(
        _ value: Double,
        exceptions: ValueExceptions,
        into out: inout [UInt8]
    ) {
        appendHeader(.constant, exceptions: exceptions, into: &out)
        out.appendVarint(value.bitPattern.byteSwapped)
        if !exceptions.isEmpty { exceptions.encode(into: &out) }
    }

    private static func appendDecimal(
        _ integers: UnsafeMutableBufferPointer<Int64>,
        exponent: Int,
        exceptions: ValueExceptions,
        into out: inout [UInt8]
    ) {
        var union: Int64 = 0
        var differs: Int64 = 0
        for integer in integers {
            union |= integer
            differs |= integer ^ integers[0]
        }
        guard differs != 0 else {
            let value = Double(integers[0]) / DecimalScaling.powers[exponent]
            appendConstant(value, exceptions: exceptions, into: &out)
            return
        }
        let shift = union.trailingZeroBitCount
        if shift > 0 {
            for index in integers.indices { integers[index] &>>= Int64(shift) }
        }
        let order = DeltaColumn.bestOrder(of: integers, allowsNone: true)
        appendHeader(.decimal, exceptions: exceptions, into: &out)
        out.append(UInt8(exponent))
        out.append(order.rawValue &<< 6 | UInt8(shift))
        DeltaColumn.encode(integers, order: order, into: &out)
        if !exceptions.isEmpty { exceptions.encode(into: &out) }
    }

    private static func appendXOR(
        _ values: UnsafeBufferPointer<Double>,
        scratch: UnsafeMutableBufferPointer<Int64>,
        into out: inout [UInt8]
    ) {
        var exceptions = ValueExceptions()
        var previous = values.first { $0.isFinite } ?? 0
        for index in values.indices {
            if values[index].isFinite {
                previous = values[index]
            } else {
                exceptions.append(index: index, bits: values[index].bitPattern)
            }
            scratch[index] = Int64(bitPattern: previous.bitPattern)
        }
        appendHeader(.xor, exceptions: exceptions, into: &out)
        XORFrames.encode(scratch, into: &out)
        if !exceptions.isEmpty { exceptions.encode(into: &out) }
    }

    // MARK: Reading

    /// Appends the column's values to `out`.
    ///
    /// After an error `out` is unchanged.
    ///
    /// - Parameters:
    ///   - bytes: The whole column and nothing after it. Not trusted.
    ///   - count: The number of values in the column. Memory for them is allocated, so the caller must have checked it.
    ///   - needed: With ``NeededValues/markers``, a column that cannot contain staleness markers is not decoded, and
    ///     `count` zeros are appended instead.
    public static func decode(
        _ bytes: Span<UInt8>,
        count: Int,
        needed: NeededValues = .all,
        into out: inout [Double]
    ) throws(ChunkError) {
        let start = out.count
        guard needed == .all || mayHaveMarkers(bytes) else {
            out.append(contentsOf: repeatElement(0, count: count))
            return
        }
        out.append(contentsOf: repeatElement(0, count: count))
        do throws(ChunkError) {
            try bytes.withUnsafeBytes { (input) throws(ChunkError) in
                try out.withUnsafeMutableBufferPointer { (target) throws(ChunkError) in
                    var reader = ColumnReader(input)
                    let rest = UnsafeMutableBufferPointer(rebasing: target[start...])
                    try decode(&reader, into: rest)
                    try reader.finish()
                }
            }
        } catch {
            out.removeLast(out.count &- start)
            throw error
        }
    }

    /// Appends only some of the column's values.
    ///
    /// After an error `out` is unchanged.
    ///
    /// - Parameter indexes: The index ranges of the wanted values; they must be ascending and lie inside the column.
    public static func decode(
        _ bytes: Span<UInt8>,
        count: Int,
        only indexes: UnsafeBufferPointer<Range<Int>>,
        into out: inout [Double]
    ) throws(ChunkError) {
        if try decodeQuickly(bytes, count: count, only: indexes, ifRising: false, into: &out) {
            return
        }
        _ = try append(indexes, of: bytes, to: &out) { (input, target) throws(ChunkError) in
            try decodeAll(input, count: count, only: indexes, into: target)
            return true
        }
    }

    /// Tries to append the values at `indexes` without unpacking the whole column, and returns whether it succeeded.
    ///
    /// If `indexes` selects no value, the call succeeds without reading the column. Otherwise, success implies that the
    /// column contains no NaN, except possibly as its last value. That value may be, for example, the staleness marker
    /// of a series that has ended.
    ///
    /// - Parameter ifRising: If true, the call succeeds only if the encoding proves that the values never decrease. The
    ///   column's last value may still be lower if it is stored separately, in ``ValueExceptions``.
    package static func decodeQuickly(
        _ bytes: Span<UInt8>,
        count: Int,
        only indexes: UnsafeBufferPointer<Range<Int>>,
        ifRising: Bool,
        into out: inout [Double]
    ) throws(ChunkError) -> Bool {
        try append(indexes, of: bytes, to: &out) { (input, target) throws(ChunkError) in
            var reader = ColumnReader(input)
            let header = try reader.byte()
            switch header & ~exceptionsFlag {
            case version &<< 4 | Encoding.constant.rawValue:
                target.update(repeating: Double(bitPattern: try reader.varint().byteSwapped))
                guard !target[0].isNaN else { return false }
            case version &<< 4 | Encoding.decimal.rawValue:
                let form = try DecimalForm(&reader)
                guard form.order != .second, let base = target.baseAddress else { return false }
                let rises = try base.withMemoryRebound(to: Int64.self, capacity: target.count) {
                    (integers) throws(ChunkError) in
                    try DeltaColumn.decode(
                        &reader,
                        order: form.order,
                        count: count,
                        only: indexes,
                        into: integers
                    )
                }
                guard rises || !ifRising else { return false }
                form.convert(base, count: target.count)
            default: return false
            }
            if header & exceptionsFlag != 0 {
                guard let last = try ValueExceptions.onlyLast(&reader, count: count) else {
                    return false
                }
                if indexes.last(where: { !$0.isEmpty })?.upperBound == count {
                    target[target.count - 1] = last
                }
            }
            try reader.finish()
            return true
        }
    }

    /// Extends `out` by one element per index, and calls `fill` to write these elements.
    ///
    /// The elements are removed again unless `fill` returns true.
    @inline(__always)
    private static func append(
        _ indexes: UnsafeBufferPointer<Range<Int>>,
        of bytes: Span<UInt8>,
        to out: inout [Double],
        fill: (UnsafeRawBufferPointer, UnsafeMutableBufferPointer<Double>) throws(ChunkError) ->
            Bool
    ) throws(ChunkError) -> Bool {
        let start = out.count
        let wanted = indexes.reduce(0) { $0 &+ $1.count }
        guard wanted > 0 else { return true }
        out.append(contentsOf: repeatElement(0, count: wanted))
        var isFilled = false
        defer { if !isFilled { out.removeLast(wanted) } }
        isFilled = try bytes.withUnsafeBytes { (input) throws(ChunkError) in
            try out.withUnsafeMutableBufferPointer { (out) throws(ChunkError) in
                try fill(input, UnsafeMutableBufferPointer(rebasing: out[start...]))
            }
        }
        return isFilled
    }

    private static func decodeAll(
        _ input: UnsafeRawBufferPointer,
        count: Int,
        only indexes: UnsafeBufferPointer<Range<Int>>,
        into out: UnsafeMutableBufferPointer<Double>
    ) throws(ChunkError) {
        try withUnsafeTemporaryAllocation(of: Double.self, capacity: count) {
            (column) throws(ChunkError) in
            var reader = ColumnReader(input)
            try decode(&reader, into: column)
            try reader.finish()
            var next = 0
            for range in indexes {
                for index in range {
                    out[next] = column[index]
                    next &+= 1
                }
            }
        }
    }

    /// Whether the column may contain staleness markers, according to its header.
    ///
    /// A staleness marker is a NaN. The decimal and XOR encodings store a NaN as an exception, and a flag in the header
    /// shows whether there are exceptions. Only a constant column can hold a NaN without that flag.
    package static func mayHaveMarkers(_ bytes: Span<UInt8>) -> Bool {
        guard bytes.count > 0 else { return true }
        let header = bytes[0]
        let encoding = Encoding(rawValue: header & 0x07)
        guard header &>> 4 == version, header & exceptionsFlag == 0 else { return true }
        // A constant staleness marker takes nine bytes after the header, so a shorter constant column has none.
        return encoding == .constant ? bytes.count > 9 : encoding != .decimal && encoding != .xor
    }

    /// Reads a column of as many values as `out` has room for.
    static func decode(
        _ reader: inout ColumnReader,
        into out: UnsafeMutableBufferPointer<Double>
    ) throws(ChunkError) {
        let header = try reader.byte()
        guard header &>> 4 == version else {
            throw .unsupportedVersion(found: header &>> 4, offset: 0)
        }
        guard let encoding = Encoding(rawValue: header & 0x07) else {
            throw .unknownEncoding(found: header & 0x07, offset: 0)
        }
        guard let base = out.baseAddress else {
            if encoding == .constant { _ = try reader.varint() }
            return
        }
        switch encoding {
        case .constant:
            let value = Double(bitPattern: try reader.varint().byteSwapped)
            out.update(repeating: value)
        case .decimal:
            try decodeDecimal(&reader, count: out.count, into: base)
        case .xor:
            try base.withMemoryRebound(to: Int64.self, capacity: out.count) {
                (patterns) throws(ChunkError) in
                try XORFrames.decode(&reader, count: out.count, into: patterns)
            }
        }
        if header & exceptionsFlag != 0 {
            try ValueExceptions.apply(&reader, count: out.count, to: base)
        }
    }

    private static func decodeDecimal(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Double>
    ) throws(ChunkError) {
        let form = try DecimalForm(&reader)
        // Decode the integers directly into `out` and convert them in place, which works because `Int64` and `Double`
        // both have eight bytes.
        try out.withMemoryRebound(to: Int64.self, capacity: count) {
            (integers) throws(ChunkError) in
            try DeltaColumn.decode(&reader, order: form.order, count: count, into: integers)
        }
        form.convert(out, count: count)
    }

    private enum Encoding: UInt8 {
        case constant = 0
        case decimal = 1
        case xor = 2
    }
}

/// The parameters of the decimal encoding, which convert a column's integers back to floats.
private struct DecimalForm {
    private let exponent: Int
    private let shift: Int64
    let order: DeltaOrder

    init(_ reader: inout ColumnReader) throws(ChunkError) {
        let exponent = try reader.byte()
        guard exponent <= DecimalScaling.largestExponent else {
            throw .invalidField(.exponent, found: UInt64(exponent), offset: 1)
        }
        let form = try reader.byte()
        guard let order = DeltaOrder(rawValue: form &>> 6) else {
            throw .invalidField(.deltaOrder, found: UInt64(form &>> 6), offset: 2)
        }
        self.exponent = Int(exponent)
        self.order = order
        shift = Int64(form & 0x3F)
    }

    /// Converts the decoded integers to doubles in place.
    ///
    /// On entry, each element of `out` holds the bit pattern of an `Int64`.
    func convert(_ out: UnsafeMutablePointer<Double>, count: Int) {
        guard exponent > 0 else {
            // Skip the division when the divisor is 1, as it is for most counters.
            for index in 0..<count {
                out[index] = Double(Int64(bitPattern: out[index].bitPattern) &<< shift)
            }
            return
        }
        let power = DecimalScaling.powers[exponent]
        for index in 0..<count {
            let integer = Int64(bitPattern: out[index].bitPattern) &<< shift
            out[index] = Double(integer) / power
        }
    }
}
