public import MetricsModel

/// Encodes and decodes the timestamps of a series' samples.
///
/// They are in milliseconds and strictly increase.
///
/// The first byte holds the format version (high four bits) and the encoding (low four):
///
/// | Encoding | Content |
/// | --- | --- |
/// | 0 | The first timestamp and the step of evenly spaced timestamps |
/// | 1 | Deltas in frames |
/// | 2 | Deltas of deltas in frames |
///
/// `docs/reference/formats/chunk.md` describes every byte.
public enum TimestampColumn {
    static let version: UInt8 = 1

    // MARK: Writing

    /// Appends the column to `out`.
    ///
    /// - Precondition: The timestamps strictly increase; the decoder rejects a column in which they do not.
    public static func encode(_ timestamps: Span<Int64>, into out: inout [UInt8]) {
        timestamps.withUnsafeBufferPointer { encode($0, into: &out) }
    }

    private static func encode(
        _ timestamps: UnsafeBufferPointer<Int64>,
        into out: inout [UInt8]
    ) {
        switch spacing(of: timestamps) {
        case .even(let step):
            out.append(version &<< 4 | Encoding.even.rawValue)
            if let first = timestamps.first { out.appendSignedVarint(first) }
            if timestamps.count > 1 { out.appendVarint(step) }
        case .uneven:
            withUnsafeTemporaryAllocation(of: Int64.self, capacity: timestamps.count) { scratch in
                _ = scratch.initialize(fromContentsOf: timestamps)
                let order = DeltaColumn.bestOrder(of: scratch, allowsNone: false)
                let encoding: Encoding = order == .second ? .secondDifferences : .differences
                out.append(version &<< 4 | encoding.rawValue)
                DeltaColumn.encode(scratch, order: order, into: &out)
            }
        }
    }

    private static func spacing(of timestamps: UnsafeBufferPointer<Int64>) -> Spacing {
        guard timestamps.count > 1 else { return .even(step: 0) }
        let step = timestamps[1] &- timestamps[0]
        var differs: Int64 = 0
        for index in 1..<timestamps.count {
            differs |= (timestamps[index] &- timestamps[index &- 1]) ^ step
        }
        let length = UInt64(bitPattern: timestamps[timestamps.count &- 1] &- timestamps[0])
        let (expected, wraps) = UInt64(bitPattern: step)
            .multipliedReportingOverflow(by: UInt64(timestamps.count &- 1))
        if differs == 0, step != 0, !wraps, expected == length,
            timestamps[timestamps.count &- 1] > timestamps[0]
        {
            return .even(step: UInt64(bitPattern: step))
        }
        var disorder = 0
        for index in 1..<timestamps.count {
            disorder |= timestamps[index] > timestamps[index &- 1] ? 0 : 1
        }
        precondition(disorder == 0, "timestamps of a chunk must strictly increase")
        return .uneven
    }

    // MARK: Reading

    /// Appends the column's timestamps to `out`.
    ///
    /// After an error `out` is unchanged.
    ///
    /// - Parameters:
    ///   - bytes: The whole column and nothing after it. Not trusted.
    ///   - count: The number of timestamps in the column. Memory for them is allocated, so the caller must have
    ///     checked it.
    public static func decode(
        _ bytes: Span<UInt8>,
        count: Int,
        into out: inout [Int64]
    ) throws(ChunkError) {
        let start = out.count
        out.append(contentsOf: repeatElement(0, count: count))
        do throws(ChunkError) {
            try bytes.withUnsafeBytes { (input) throws(ChunkError) in
                try out.withUnsafeMutableBufferPointer { (target) throws(ChunkError) in
                    guard let base = target.baseAddress else { return try finishEmpty(input) }
                    var reader = ColumnReader(input)
                    try decode(&reader, count: count, into: base + start)
                    try reader.finish()
                }
            }
        } catch {
            out.removeLast(out.count &- start)
            throw error
        }
    }

    /// Appends only the timestamps that lie in `windows`.
    ///
    /// After an error `out` is unchanged.
    ///
    /// - Parameter found: Receives, for each window that contains timestamps, the range of their indexes in the column.
    ///   It needs room for `min(windows.count, count)` ranges.
    /// - Returns: The number of ranges written to `found`.
    public static func decode(
        _ bytes: Span<UInt8>,
        count: Int,
        in windows: SampleWindows,
        into out: inout [Int64],
        found: UnsafeMutableBufferPointer<Range<Int>>
    ) throws(ChunkError) -> Int {
        let start = out.count
        guard let (first, step) = try evenTimes(bytes, count: count) else {
            try decode(bytes, count: count, into: &out)
            let (number, end) = out.withUnsafeMutableBufferPointer { out in
                let all = UnsafeBufferPointer(rebasing: out[start...])
                let number = windows.find(in: all, into: found)
                var next = start
                for range in found[..<number] {
                    for index in range {
                        out[next] = out[start &+ index]
                        next &+= 1
                    }
                }
                return (number, next)
            }
            out.removeLast(out.count &- end)
            return number
        }
        let number = windows.find(from: first, every: step, count: count, into: found)
        let kept = found[..<number].reduce(0) { $0 &+ $1.count }
        out.append(addingCapacity: kept) { out in
            for range in found[..<number] {
                for index in range { out.append(first &+ Int64(index) &* step) }
            }
        }
        return number
    }

    /// The first timestamp, with which all encodings begin; nil if it cannot be read.
    package static func first(of bytes: Span<UInt8>) -> Int64? {
        try? bytes.withUnsafeBytes { (input) throws(ChunkError) in
            var reader = ColumnReader(input)
            _ = try reader.encoding(version: version) as Encoding
            return try reader.signedVarint()
        }
    }

    /// Whether a column has evenly spaced timestamps.
    ///
    /// Computing such timestamps again is faster than copying them from a decoded column.
    package static func isEven(_ bytes: Span<UInt8>) -> Bool {
        bytes.count > 0 && bytes[0] == version &<< 4 | Encoding.even.rawValue
    }

    /// The first timestamp and the step of an evenly spaced column; nil for other encodings or fewer than two samples.
    package static func evenTimes(
        _ bytes: Span<UInt8>,
        count: Int
    ) throws(ChunkError) -> (first: Int64, step: Int64)? {
        guard count > 1, isEven(bytes) else { return nil }
        return try bytes.withUnsafeBytes { (input) throws(ChunkError) in
            var reader = ColumnReader(input)
            _ = try reader.byte()
            let first = try reader.signedVarint()
            let step = try evenStep(&reader, count: count, from: first)
            try reader.finish()
            return (first, step)
        }
    }

    private static func finishEmpty(_ input: UnsafeRawBufferPointer) throws(ChunkError) {
        var reader = ColumnReader(input)
        _ = try reader.encoding(version: version) as Encoding
        try reader.finish()
    }

    private static func decode(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        switch try reader.encoding(version: version) as Encoding {
        case .even:
            try decodeEven(&reader, count: count, into: out)
            return
        case .differences:
            try DeltaColumn.decode(&reader, order: .first, count: count, into: out)
        case .secondDifferences:
            try DeltaColumn.decode(&reader, order: .second, count: count, into: out)
        }
        var disorder = 0
        for index in 0..<max(count &- 1, 0) {
            disorder |= out[index] < out[index &+ 1] ? 0 : 1
        }
        guard disorder == 0 else {
            let index = (1..<count).first { out[$0] <= out[$0 &- 1] }
            throw .timestampsNotIncreasing(index: index ?? 0)
        }
    }

    private static func decodeEven(
        _ reader: inout ColumnReader,
        count: Int,
        into out: UnsafeMutablePointer<Int64>
    ) throws(ChunkError) {
        guard count > 0 else { return }
        let first = try reader.signedVarint()
        out[0] = first
        guard count > 1 else { return }
        let step = try evenStep(&reader, count: count, from: first)
        for index in 1..<count { out[index] = first &+ Int64(index) &* step }
    }

    private static func evenStep(
        _ reader: inout ColumnReader,
        count: Int,
        from first: Int64
    ) throws(ChunkError) -> Int64 {
        let offset = reader.offset
        let step = try reader.varint()
        let (length, overflow) = step.multipliedReportingOverflow(by: UInt64(count &- 1))
        guard step > 0, !overflow, length <= UInt64(bitPattern: Int64.max &- first) else {
            throw .invalidField(.timestampStep, found: step, offset: offset)
        }
        return Int64(bitPattern: step)
    }

    private enum Encoding: UInt8 {
        case even = 0
        case differences = 1
        case secondDifferences = 2
    }

    private enum Spacing {
        case even(step: UInt64)
        case uneven
    }
}
