/// Everything that was received on a connection until it closed.
struct ReceivedAnswer {
    var text: String

    /// The status line and the headers, in lower case.
    var head: String { parts.head.lowercased() }
    var body: Substring { parts.body }
    /// The value of the `Content-Length` header.
    var length: Int? {
        head.firstMatch(of: /content-length: (\d+)/).flatMap { Int($0.output.1) }
    }

    private var parts: (head: Substring, body: Substring) {
        guard let border = text.firstRange(of: "\r\n\r\n") else { return (text[...], "") }
        return (text[..<border.lowerBound], text[border.upperBound...])
    }
}
