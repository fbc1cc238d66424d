internal import MetricsModel

/// Scans the decompressed body of a remote-write 2.0 request (`io.prometheus.write.v2.Request`).
///
/// Labels are pairs of symbol numbers. The label bytes of each series are assembled in the side buffer, in the form
/// that they have in remote write 1.0, so that later steps see no difference. Symbols are read first, because the
/// fields of a message may have any order. Samples are copied; for everything else only the position is recorded.
public enum SymbolRequestScanner {
    private enum Field {
        /// The field numbers that 2.0 reserves; a request that uses one of them is a 1.0 request.
        static let ofVersionOne: ClosedRange<UInt32> = 1...3
        static let symbols: UInt32 = 4
        static let timeSeries: UInt32 = 5
    }

    /// Fills the columns.
    ///
    /// Unknown fields are skipped, because newer clients may send them.
    ///
    /// The samples of a series are sorted by time; samples with equal times keep their order. Fields of remote write
    /// 1.0 are an error: they mean nothing in 2.0, and skipping them would lose data.
    ///
    /// - Throws: ``WireError``; the columns are then invalid.
    public static func scan(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into request: inout DecodedWriteRequest
    ) throws(WireError) {
        request.reset(bodySize: body.count, version: .two)
        guard body.count < DecodedWriteRequest.maximumBodySize else {
            throw WireError(.bodyTooLarge(size: body.count), at: 0)
        }
        guard var reader = WireReader(body) else { return }
        try readSymbols(body, limits: limits, into: &request)
        while !reader.isAtEnd {
            let (field, type) = try reader.tag()
            guard field == Field.timeSeries else {
                try reader.skip(type)
                continue
            }
            try reader.expect(WireReader.WireType.lengthDelimited, found: type, field: field)
            guard request.rows.count < limits.maximumSeries else {
                throw WireError(.tooManySeries(limit: limits.maximumSeries), at: reader.position)
            }
            try SymbolSeriesReader.read(&reader, in: body, limits: limits, into: &request)
        }
    }

    private static func readSymbols(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into request: inout DecodedWriteRequest
    ) throws(WireError) {
        guard var reader = WireReader(body) else { return }
        while !reader.isAtEnd {
            let start = reader.position
            let (field, type) = try reader.tag()
            guard field == Field.symbols else {
                guard !Field.ofVersionOne.contains(field) else {
                    throw WireError(.fieldOfVersionOne(field), at: start)
                }
                try reader.skip(type)
                continue
            }
            try reader.expect(WireReader.WireType.lengthDelimited, found: type, field: field)
            let end = try reader.lengthDelimitedEnd()
            let size = end - reader.position
            guard request.symbols.count > 0 || size == 0 else {
                throw WireError(.firstSymbolNotEmpty(size: size), at: start)
            }
            guard request.symbols.count < limits.maximumSymbols else {
                throw WireError(.tooManySymbols(limit: limits.maximumSymbols), at: start)
            }
            request.symbols.append(reader.position..<end)
            reader.move(to: end)
        }
    }
}
