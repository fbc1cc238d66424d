internal import NIOCore

/// The uncompressed body of an answer.
struct AnswerText: Sendable {
    let bytes: ByteBuffer
    /// The `Content-Type`.
    let type: String
}
