internal import NIOCore

/// Finds the messages in the bytes of a stream, which arrive in pieces of any size.
///
/// A message that arrives in one piece is not copied, and any other message is copied once. A message over the size
/// limit is refused before memory is allocated for it.
struct PayloadReader {
    /// The maximum size of a message in bytes, without its prefix.
    let limit: Int
    /// The beginning of a message whose rest has not arrived.
    private var partial = ByteBuffer()

    init(limit: Int) { self.limit = limit }

    /// Whether the stream may end here.
    var isBetweenMessages: Bool { partial.readableBytes == 0 }

    /// Takes the next complete message out of `bytes`; returns nil if the bytes run out before a message is complete.
    mutating func next(from bytes: inout ByteBuffer) throws(CallError) -> Payload? {
        if isBetweenMessages, let size = try size(of: bytes),
            let whole = bytes.readSlice(length: size)
        {
            return Payload(bytes: whole)
        }
        while bytes.readableBytes > 0 {
            // Until the prefix is complete, the message size is unknown, so read only the prefix.
            let size = try size(of: partial) ?? Payload.prefixSize
            if partial.capacity < size { partial.reserveCapacity(size) }
            let missing = min(size - partial.readableBytes, bytes.readableBytes)
            if var piece = bytes.readSlice(length: missing) { partial.writeBuffer(&piece) }
            guard let whole = try self.size(of: partial), partial.readableBytes == whole else {
                continue
            }
            defer { partial = ByteBuffer() }
            return Payload(bytes: partial)
        }
        return nil
    }

    /// Returns the size of the first message in `bytes`, including its prefix; nil if the prefix is not complete.
    private func size(of bytes: ByteBuffer) throws(CallError) -> Int? {
        let start = bytes.readerIndex
        guard let flag = bytes.getInteger(at: start, as: UInt8.self),
            let size = bytes.getInteger(at: start + 1, as: UInt32.self)
        else { return nil }
        guard flag == 0 else {
            throw CallError(.internalError, "a message is compressed, which was not agreed")
        }
        guard size <= limit else {
            throw CallError(
                .resourceExhausted,
                "a message has \(size) bytes; at most \(limit) are allowed"
            )
        }
        return Payload.prefixSize + Int(size)
    }
}
