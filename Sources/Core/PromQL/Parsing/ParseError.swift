/// Why a text is not a valid PromQL query.
public struct ParseError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The message, which is the same as in Prometheus if Prometheus has the same error.
    public let message: String
    /// The line of the error, from 1; 0 for an empty text.
    public let line: Int
    /// The column of the error in bytes, from 1; 0 for an empty text.
    public let column: Int

    public init(message: String, line: Int, column: Int) {
        self.message = message
        self.line = line
        self.column = column
    }

    /// - Parameter position: The byte position of the error in `text`, or the end of the text.
    init(_ message: String, at position: Int, in text: [UInt8]) {
        self.message = message
        guard !text.isEmpty else {
            line = 0
            column = 0
            return
        }
        var line = 1
        var lineStart = 0
        for index in 0..<min(max(position, 0), text.count)
        where text[index] == UInt8(ascii: "\n") {
            line += 1
            lineStart = index + 1
        }
        self.line = line
        column = position - lineStart + 1
    }

    /// `LINE:COLUMN: parse error: MESSAGE`.
    public var description: String {
        let place = line == 0 ? "unknown position" : "\(line):\(column)"
        return "\(place): parse error: \(message)"
    }
}
