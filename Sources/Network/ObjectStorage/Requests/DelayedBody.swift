internal import NIOCore

/// A request body that is sent only after a pause following the headers.
///
/// A server that refuses a large request closes the connection, and a client that is still sending may see the closed
/// connection but not the error response. The pause lets the response arrive first. `Expect: 100-continue` is meant to
/// solve this problem, but the HTTP client does not wait for the server's `100 Continue`.
struct DelayedBody: AsyncSequence, AsyncIteratorProtocol, Sendable {
    /// The minimum size in bytes of a delayed body; smaller bodies fit into the socket buffers.
    static let minimumSize = 64 << 10
    private static let pause = Duration.seconds(1)
    private static let pieceSize = 1 << 20

    private var rest: ArraySlice<UInt8>

    init(_ bytes: [UInt8]) { rest = bytes[...] }

    func makeAsyncIterator() -> Self { self }

    mutating func next() async throws -> ByteBuffer? {
        guard !rest.isEmpty else { return nil }
        if rest.startIndex == 0 { try await Task.sleep(for: Self.pause) }
        defer { rest = rest.dropFirst(Self.pieceSize) }
        return ByteBuffer(bytes: rest.prefix(Self.pieceSize))
    }
}
