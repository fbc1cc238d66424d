internal import RemoteWrite

/// Reads the single message of a unary gRPC call, which is prefixed with a compression flag and its size.
struct GRPCMessageReader<Format: WriteFormat>: WriteRequestReader {
    let format: Format
    /// The compression that `grpc-encoding` names.
    let compression: BodyCompression

    func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Int {
        let (reader, message) = try open(body)
        return try reader.decompressedSize(of: message, limits: limits)
    }

    func read(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        let (reader, message) = try open(body)
        try reader.read(message, limits: limits, into: &series)
    }

    private func open(
        _ body: UnsafeRawBufferPointer
    ) throws(WriteRequestError) -> (BodyReader<Format>, UnsafeRawBufferPointer) {
        guard body.count >= GRPCResponse.prefixSize, body[0] <= 1 else {
            throw .malformed("the body does not begin with the prefix of a gRPC message")
        }
        let size = Int(body.loadUnaligned(fromByteOffset: 1, as: UInt32.self).bigEndian)
        let message = UnsafeRawBufferPointer(rebasing: body[GRPCResponse.prefixSize...])
        guard size == message.count else {
            throw .malformed("the gRPC message has \(size) bytes, but \(message.count) follow")
        }
        return (BodyReader(format, body[0] == 1 ? compression : .unnamed), message)
    }
}
