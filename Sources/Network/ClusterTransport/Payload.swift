internal import ClusterInterface
internal import NIOCore

/// The bytes of a message, as they are in the stream of a call.
///
/// gRPC puts a prefix of five bytes before each message. The first byte is the compression flag, which is always 0
/// here. The other four are the size as a big-endian u32 (`PROTOCOL-HTTP2`, "Length-Prefixed-Message").
struct Payload: Sendable {
    static let prefixSize = 5

    /// The message with its prefix.
    let bytes: ByteBuffer
    /// The ``TraceMessage``, with its prefix, that may be sent before this message; set only for a write that is
    /// traced.
    var trace: ByteBuffer?
    /// The ring that an ``OutdatedRingMessage`` may describe before this message; set only for a write.
    var outdatedRing: OutdatedRing?

    init(bytes: ByteBuffer) { self.bytes = bytes }

    init(_ message: some WireMessage) {
        let size = message.encodedSize
        var bytes = Self.begin(size)
        bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: size) { memory in
            message.encode(into: UnsafeMutableRawBufferPointer(rebasing: memory[..<size]))
            return size
        }
        self.bytes = bytes
    }

    /// Wraps raw bytes as a message by adding the prefix.
    init(_ message: [UInt8]) {
        var bytes = Self.begin(message.count)
        bytes.writeBytes(message)
        self.bytes = bytes
    }

    /// Size of the message without its prefix.
    var size: Int { bytes.readableBytes - Self.prefixSize }

    /// The message kind from the ``WireHeader``; nil if the message is too short to contain it.
    var kind: UInt8? { bytes.getInteger(at: bytes.readerIndex + Self.prefixSize + 1) }

    func decode<Message: WireMessage>(_ type: Message.Type) throws(RPCMessageError) -> Message {
        // NIO's function does not support typed errors, so the error is returned as a value.
        try bytes.withUnsafeReadableBytes { bytes in
            let message = UnsafeRawBufferPointer(rebasing: bytes[Self.prefixSize...])
            return Result { () throws(RPCMessageError) in try Message(decoding: message) }
        }.get()
    }

    private static func begin(_ size: Int) -> ByteBuffer {
        var bytes = ByteBufferAllocator().buffer(capacity: prefixSize + size)
        bytes.writeInteger(UInt8(0))
        bytes.writeInteger(UInt32(size))
        return bytes
    }
}
