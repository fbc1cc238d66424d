/// Rewrites a server's refusal in terms of command-line options.
enum RefusalText {
    /// The maximum number of characters of a query that are shown on each side of the error position.
    private static let context = 60

    /// Rewrites an error message to name command-line options instead of HTTP headers and parameters.
    static func text(_ message: String, status: Int) -> String {
        if message.hasPrefix("no org id") {
            return "the server needs a tenant; name one with --tenant"
        }
        if message.hasPrefix("an access token is required, as") {
            return "the server needs an access token; name a file that has one with --token-file"
        }
        if status == 401 || status == 403 && message.hasPrefix("the client ") {
            return message + "; name another token with --token-file"
        }
        return message.replacing(
            "name one in the header X-Scope-OrgID",
            with: "name one with --tenant"
        )
        .replacing(/^invalid parameter "(time|start|end|step)"/) { "--" + $0.1 }
        .replacing(#/^invalid parameter "query": /#, with: "")
    }

    /// Returns the line of `query` that has the error, followed by a line with `^` under the error position.
    ///
    /// The position is the `LINE:COLUMN` at the start of `message`. If the message has none, the result is empty.
    static func mark(in query: String, for message: String) -> String {
        let lines = query.utf8.split(
            separator: UInt8(ascii: "\n"),
            omittingEmptySubsequences: false
        )
        guard let place = message.prefixMatch(of: #/(\d+):(\d+): /#), let number = Int(place.1),
            let column = Int(place.2), lines.indices.contains(number - 1), column > 0
        else { return "" }
        // The column in the message counts bytes, not characters.
        let line = lines[number - 1]
        let before = String(decoding: line.prefix(column - 1), as: UTF8.self).suffix(context)
        let after = String(decoding: line.dropFirst(column - 1), as: UTF8.self).prefix(context)
        return "  \(before)\(after)\n  \(String(before.map { $0 == "\t" ? "\t" : " " }))^\n"
    }
}
