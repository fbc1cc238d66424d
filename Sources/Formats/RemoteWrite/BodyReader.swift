/// Decompresses the body of a request, and parses the result with a ``WriteFormat``.
package struct BodyReader<Format: WriteFormat>: WriteRequestReader {
    private let format: Format
    private let compression: BodyCompression

    package init(_ format: Format, _ compression: BodyCompression) {
        self.format = format
        self.compression = compression
    }

    package func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Int {
        try compression.decompressedSize(of: body, limit: limits.maximumBodySize)
    }

    package func read(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try compression.decompress(body, limit: limits.maximumBodySize, into: &series.received)
        series.columns.reset(bodySize: series.received.count, version: .one)
        series.messages = DecodedMessages()
        var limits = limits
        limits.isFromClient = true
        try format.read(series.received.bytes, limits: limits, into: &series)
    }
}
