/// The URL of the store.
///
/// Its description masks passwords; ``connectionText`` does not.
package enum StoreURL: Sendable, Hashable, CustomStringConvertible {
    /// `sqlite:PATH`: the embedded store in one file.
    case sqlite(path: String)
    /// `postgres://…`: a libpq URI, unchanged.
    case postgres(uri: String)

    /// Reads a URL; nil if the scheme is not `sqlite`, `postgres` or `postgresql`, or if nothing follows it.
    package init?(_ text: String) {
        if text.hasPrefix("sqlite:") {
            let path = String(text.dropFirst("sqlite:".count))
            guard !path.isEmpty else { return nil }
            self = .sqlite(path: path)
        } else if text.hasPrefix("postgres://") || text.hasPrefix("postgresql://") {
            guard !text.hasSuffix("://") else { return nil }
            self = .postgres(uri: text)
        } else {
            return nil
        }
    }

    /// The URL with its password: for connections only, never for a log.
    package var connectionText: String {
        switch self {
        case .sqlite(let path): "sqlite:\(path)"
        case .postgres(let uri): uri
        }
    }

    package var description: String { Self.masked(connectionText) }

    /// Replaces passwords by `***` in a text that may be a URL, even a malformed one.
    ///
    /// It masks the password in `user:password@host`, and the values of query parameters with names such as `password`.
    /// If the text is ambiguous, it masks too much rather than too little.
    package static func masked(_ text: String) -> String {
        guard let scheme = firstRange(of: "://", in: text) else { return text }
        let afterScheme = text[scheme.upperBound...]
        let queryStart = afterScheme.firstIndex(of: "?") ?? afterScheme.endIndex
        // The URL may be ambiguous: a `?` may start the query or be part of a password, and an `@` may end the password
        // or be part of a query parameter. Mask the secrets of both interpretations.
        var secrets = secretValues(inQueryOf: afterScheme)
        if let userEnd = afterScheme[..<queryStart].lastIndex(of: "@")
            ?? afterScheme.lastIndex(of: "@"),
            let colon = afterScheme[..<userEnd].firstIndex(of: ":")
        {
            secrets +=
                [text.index(after: colon)..<userEnd]
                + secretValues(inQueryOf: afterScheme[userEnd...])
        }
        var (result, end) = ("", text.startIndex)
        for secret in secrets.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if secret.lowerBound > end { result += text[end..<secret.lowerBound] + "***" }
            end = max(end, secret.upperBound)
        }
        return result + text[end...]
    }

    private static func secretValues(inQueryOf text: Substring) -> [Range<String.Index>] {
        text.drop { $0 != "?" }.split(separator: "&").compactMap { parameter in
            guard let equals = parameter.firstIndex(of: "=") else { return nil }
            let name = percentDecoded(parameter[..<equals]).lowercased()
            let holdsSecret = ["password", "secret", "scram_", "token"].contains {
                name.contains($0)
            }
            return holdsSecret ? parameter.index(after: equals)..<parameter.endIndex : nil
        }
    }

    private static func percentDecoded(_ text: Substring) -> String {
        var bytes: [UInt8] = []
        var rest = Array(text.utf8)[...]
        while let byte = rest.popFirst() {
            if byte == UInt8(ascii: "%"), rest.count >= 2,
                let decoded = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
            {
                bytes.append(decoded)
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func firstRange(of needle: String, in text: String) -> Range<String.Index>? {
        var start = text.startIndex
        while start < text.endIndex {
            if text[start...].hasPrefix(needle) {
                return start..<text.index(start, offsetBy: needle.count)
            }
            start = text.index(after: start)
        }
        return nil
    }
}
