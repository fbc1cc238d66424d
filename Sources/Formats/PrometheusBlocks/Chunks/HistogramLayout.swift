internal import MetricsModel
internal import RemoteWrite

/// The bucket layout of a histogram, built from the spans in a chunk or in a WAL record.
struct HistogramLayout {
    var schema: Int64 = 0
    var zeroThreshold = 0.0
    var positive = Side()
    var negative = Side()
    var customBounds: [Double] = []

    /// The maximum number of spans, buckets or bounds in one list.
    ///
    /// This limit is higher than the store's own limit. A histogram with more buckets than the store accepts is still
    /// read, and its resolution is then reduced, as in remote write.
    static let maximumListLength = 4 * Histogram.maximumElementCount

    /// The buckets of one sign.
    struct Side {
        private(set) var indexes: [Int32] = []
        private var next: Int64?

        /// Adds a span, and returns false if it is not valid.
        mutating func addSpan(offset: Int64, length: UInt64) -> Bool {
            guard Int32(exactly: offset) != nil, next == nil || offset >= 0,
                length <= UInt64(maximumListLength - indexes.count)
            else { return false }
            let start = (next ?? 0) + offset
            let end = start + Int64(length)
            guard end - 1 <= Int32.max else { return false }
            indexes.append(contentsOf: (start..<end).lazy.map { Int32($0) })
            next = end
            return true
        }
    }

    var usesCustomBounds: Bool { schema == Int64(Histogram.customSchema) }

    /// A histogram with these buckets, all of them empty.
    ///
    /// - Parameter offset: The byte offset to report in errors.
    func emptyHistogram(offset: Int) throws(PrometheusFormatError) -> Histogram {
        guard (-4...52).contains(schema) || usesCustomBounds else {
            throw PrometheusFormatError("histogram schema \(schema) is unknown", offset: offset)
        }
        func buckets(_ side: Side) -> Histogram.Buckets {
            .init(indexes: side.indexes, counts: Array(repeating: 0, count: side.indexes.count))
        }
        let histogram = Histogram(
            schema: Int8(schema),
            zeroThreshold: zeroThreshold,
            positive: buckets(positive),
            negative: buckets(negative),
            customBounds: customBounds
        )
        do {
            try histogram.checkValues()
        } catch {
            throw PrometheusFormatError("a histogram is not valid: \(error)", offset: offset)
        }
        var reduced = histogram
        reduced.reduceResolution()
        guard reduced.elementCount <= Histogram.maximumElementCount else {
            throw PrometheusFormatError(
                "a histogram has more than \(Histogram.maximumElementCount) buckets and bounds",
                offset: offset
            )
        }
        return histogram
    }
}

extension HistogramLayout {
    /// Reads the layout at the beginning of a chunk.
    init(from bits: inout BitReader) throws(PrometheusFormatError) {
        switch bits.read(8) {
        case 0: zeroThreshold = 0
        case 255: zeroThreshold = Double(bitPattern: bits.read(64))
        case let byte:
            zeroThreshold = Double(sign: .plus, exponent: Int(byte) - 244, significand: 1)
        }
        schema = bits.variableSigned()
        positive = try Self.side(from: &bits)
        negative = try Self.side(from: &bits)
        guard usesCustomBounds else { return }
        for _ in 0..<(try Self.listLength(from: &bits)) {
            let code = bits.variableUnsigned()
            customBounds.append(
                code == 0 ? Double(bitPattern: bits.read(64)) : Double(code - 1) / 1000
            )
            try bits.check()
        }
    }

    private static func side(from bits: inout BitReader) throws(PrometheusFormatError) -> Side {
        var side = Side()
        for _ in 0..<(try listLength(from: &bits)) {
            let length = bits.variableUnsigned()
            let offset = bits.variableSigned()
            try bits.check()
            guard side.addSpan(offset: offset, length: length) else {
                throw bits.failure("a span of a histogram is not valid")
            }
        }
        return side
    }

    private static func listLength(from bits: inout BitReader) throws(PrometheusFormatError) -> Int
    {
        let length = bits.variableUnsigned()
        try bits.check()
        guard length <= UInt64(maximumListLength) else {
            throw bits.failure("a histogram has more than \(maximumListLength) spans or bounds")
        }
        return Int(length)
    }
}
