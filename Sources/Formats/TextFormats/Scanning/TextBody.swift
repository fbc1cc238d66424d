internal import MetricsModel
internal import RemoteWrite

/// The body of a request that should be text.
package enum TextBody {
    /// The maximum size in bytes of a UTF-16 body, which is copied to be converted.
    static let maximumUTF16Size = 16 << 20

    /// Whether a text begins with the byte-order mark of UTF-16, or with an ASCII character in UTF-16.
    package static func isUTF16(_ bytes: some Collection<UInt8>) -> Bool {
        bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff])
            || bytes.count >= 4 && bytes.prefix(2).count { $0 == 0 } == 1
                && bytes.prefix(4).count { $0 == 0 } == 2
    }

    /// Calls `read` with the body as UTF-8.
    static func withText(
        of message: UnsafeRawBufferPointer,
        _ read: (TextBytes) throws(WriteRequestError) -> Void
    ) throws(WriteRequestError) {
        if let format = StreamDecompressor.Format(beginning: message) {
            throw .malformed(
                "the body is compressed; send it with Content-Encoding: \(format.rawValue)"
            )
        }
        guard isUTF16(message) else { return try read(message.assumingMemoryBound(to: UInt8.self)) }
        guard message.count <= maximumUTF16Size else {
            throw .tooLarge("the body is UTF-16 of more than \(maximumUTF16Size) bytes; send UTF-8")
        }
        let converted: [UInt8]
        do throws(FileTextError) {
            converted = Array(try FileText.decode(Array(message)).utf8)
        } catch {
            throw .malformed(error.description)
        }
        try converted.withUnsafeBufferPointer(read)
    }

    /// Returns a hint about lost line breaks to append to an error message; empty if the body contains a line feed.
    static func advice(for text: TextBytes) -> String {
        text.contains(.lineFeed)
            ? ""
            : " (if these were several lines: `curl -d` removes line ends, `--data-binary` does not)"
    }

    /// Refuses a body that consists of a single comment.
    ///
    /// A file that starts with a comment turns into such a body when it loses its line breaks.
    static func refuseLoneComment(_ text: TextBytes, in series: inout DecodedSeries) {
        var cursor = TextCursor(text)
        cursor.skipIndentation()
        guard cursor.take("#"), cursor.lineEnd == text.count, series.unreadable == nil,
            MetricsDialect(of: text) != .openMetrics || text.count > "# EOF\r".utf8.count
        else { return }
        series.refuse(
            samples: 1,
            because: "line 1: all of the body is a comment" + advice(for: text)
        )
    }
}
