internal import MetricsModel

/// Splits a streamed remote-read response into its messages, and verifies their checksums.
package struct ReadFrames {
    private var bytes: [UInt8] = []
    /// Where the next frame begins in `bytes`.
    private var position = 0

    /// The maximum size in bytes of a message; Prometheus accepts 50 MB.
    package static let maximumSize = 64 << 20
    /// The maximum number of bytes of the varint that begins a frame.
    private static let maximumHeaderSize = 5
    /// The size in bytes to which an error message from the server is truncated.
    private static let maximumTextSize = 1000

    package init() {}

    /// Adds the next bytes of the response.
    package mutating func append(_ more: [UInt8]) {
        bytes.removeFirst(position)
        position = 0
        bytes += more
    }

    /// The next message; nil if it has not arrived whole.
    package mutating func next() throws(ReadAnswerError) -> [UInt8]? {
        let header = bytes[position...].prefix(Self.maximumHeaderSize)
        let (declared, headerSize) = header.withUnsafeBytes { raw -> (UInt64?, Int) in
            var reader = ByteReader<StoredBytesError>(raw)
            let value = try? reader.varint()
            return (value, reader.offset)
        }
        if declared == nil, header.count < Self.maximumHeaderSize { return nil }
        guard let length = declared, length <= UInt64(Self.maximumSize) else {
            throw text ?? .tooLarge(limit: Self.maximumSize)
        }
        let (size, start) = (Int(length), position + headerSize)
        guard bytes.count - start >= 4 + size else { return nil }
        let sum = bytes[start..<start + 4].reduce(0) { $0 << 8 | UInt32($1) }
        let message = Array(bytes[start + 4..<start + 4 + size])
        guard CRC32C.checksum(of: message) == sum else { throw text ?? .checksum }
        position = start + 4 + size
        return message
    }

    /// Checks that the response ended at a frame boundary.
    package func finish() throws(ReadAnswerError) {
        if position < bytes.count { throw text ?? .cutOff }
    }

    /// The server's error message, if the remaining bytes are text.
    ///
    /// Once the first frame has been sent, Prometheus and Mimir report errors as plain text in the stream.
    private var text: ReadAnswerError? {
        let rest = bytes[position...].prefix(Self.maximumTextSize)
        let line = rest.prefix { $0 != 0x0a }
        guard line.count > 8, line.allSatisfy({ $0 >= 0x20 }) else { return nil }
        return .text(String(decoding: line, as: UTF8.self))
    }
}

/// Why a remote-read response cannot be used.
package enum ReadAnswerError: Error, Equatable, CustomStringConvertible {
    case cutOff
    case checksum
    case tooLarge(limit: Int)
    /// The server has written an error in place of the next frame.
    case text(String)
    case compression(SnappyError)
    case message(WireError)
    /// A series has a label without a name, or one name twice.
    case labels
    /// The response to a single query does not have exactly one result.
    case resultCount(Int)

    package var description: String {
        switch self {
        case .cutOff: "the answer ends within a message"
        case .checksum: "a message of the answer has a wrong checksum"
        case .tooLarge(let limit): "a message of the answer has more than \(limit) bytes"
        case .text(let text): text
        case .compression(let error): error.description
        case .message(let error): "the answer is not valid: \(error)"
        case .labels: "a series of the answer has a label without a name, or one name twice"
        case .resultCount(let count): "the answer has \(count) results for one query"
        }
    }
}
