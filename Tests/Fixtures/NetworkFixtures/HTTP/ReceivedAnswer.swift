/// All that a connection brought until its end.
struct ReceivedAnswer {
    var text: String

    /// In lower case.
    var head: String { parts.head.lowercased() }
    var body: Substring { parts.body }
    /// What the head says of the body.
    var length: Int? {
        head.firstMatch(of: /content-length: (\d+)/).flatMap { Int($0.output.1) }
    }

    private var parts: (head: Substring, body: Substring) {
        guard let border = text.firstRange(of: "\r\n\r\n") else { return (text[...], "") }
        return (text[..<border.lowerBound], text[border.upperBound...])
    }
}
