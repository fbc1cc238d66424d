/// The value of a header with parameters, such as `form-data; name="query"` (RFC 9110, section 5.6.6).
struct ParameterizedValue {
    /// The value before the parameters, in lower case.
    let value: String
    /// The parameters, by name in lower case.
    private(set) var parameters: [String: String] = [:]

    /// Parses a header value; semicolons inside quotes are not supported.
    init(_ text: String) {
        let parts = text.split(separator: ";").map(Self.trimmed)
        value = parts.first?.lowercased() ?? ""
        for part in parts.dropFirst() {
            let pair = part.split(separator: "=", maxSplits: 1).map(Self.trimmed)
            guard pair.count == 2 else { continue }
            let isQuoted = pair[1].count > 1 && pair[1].hasPrefix("\"") && pair[1].hasSuffix("\"")
            parameters[pair[0].lowercased()] = String(
                isQuoted ? pair[1].dropFirst().dropLast() : pair[1]
            )
        }
    }

    private static func trimmed(_ text: Substring) -> Substring {
        let isSpace: (Character) -> Bool = { $0 == " " || $0 == "\t" }
        guard let last = text.lastIndex(where: { !isSpace($0) }) else { return "" }
        return text[...last].drop(while: isSpace)
    }
}
