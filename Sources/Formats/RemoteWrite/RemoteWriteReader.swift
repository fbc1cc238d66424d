/// Reads remote write: a snappy block with a message of version 1.0 or 2.0.
public struct RemoteWriteReader: WriteRequestReader {
    private let reader: BodyReader<WriteVersion>

    public init(_ version: WriteVersion) { reader = BodyReader(version, .snappy) }

    public func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Int {
        try reader.decompressedSize(of: body, limits: limits)
    }

    public func read(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try reader.read(body, limits: limits, into: &series)
    }
}
