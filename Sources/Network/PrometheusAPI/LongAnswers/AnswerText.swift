internal import NIOCore

/// The uncompressed body of a response.
struct AnswerText: Sendable {
    let bytes: ByteBuffer
    /// The `Content-Type`.
    let type: String
}
