/// The client identity that Envoy forwards in the header `x-forwarded-client-cert`.
///
/// Each proxy on the way may add an element after a comma. Only the last element comes from the proxy that connects to
/// Engram.
///
/// The header is parsed as bytes, not as a `String`. A client could end its own element with a code point that combines
/// with the following comma into one `Character`. A `String` parser would then miss that comma.
struct ForwardedCertificate {
    /// Keys in lower case, and their values; a key can repeat.
    private var fields: [(key: String, value: String)] = []

    /// Reads the last element of a header.
    ///
    /// - Returns: nil if the header is malformed.
    init?(lastOf header: String) {
        var rest = Array(header.utf8)[...]
        repeat {
            fields = []
            repeat {
                guard let field = Self.field(&rest) else { return nil }
                fields.append(field)
            } while Self.skip(";", &rest)
        } while Self.skip(",", &rest)
        guard rest.isEmpty else { return nil }
    }

    /// The SPIFFE ID of the client; nil unless there is exactly one.
    var identity: String? {
        let identities = fields.filter { $0.key == "uri" }.map(\.value)
        return identities.count == 1 && identities[0].hasPrefix("spiffe://") ? identities[0] : nil
    }

    /// Consumes and parses one `Key=Value` field; a value that contains separators is enclosed in double quotes.
    private static func field(_ rest: inout ArraySlice<UInt8>) -> (key: String, value: String)? {
        while skip(" ", &rest) {}
        let key = text(before: "=;,\"", &rest).lowercased()
        guard !key.isEmpty, skip("=", &rest) else { return nil }
        guard skip("\"", &rest) else { return (key, text(before: ";,\"", &rest)) }
        let quote = UInt8(ascii: "\"")
        var value: [UInt8] = []
        while let byte = rest.popFirst() {
            if byte == quote { return (key, String(decoding: value, as: UTF8.self)) }
            // Envoy escapes only quotes, so any other backslash is an ordinary character.
            let isEscape = byte == UInt8(ascii: "\\") && rest.first == quote
            value.append(isEscape ? rest.removeFirst() : byte)
        }
        return nil
    }

    /// Consumes and returns the text before the first separator.
    private static func text(before separators: String, _ rest: inout ArraySlice<UInt8>) -> String {
        let bytes = rest.prefix { !separators.utf8.contains($0) }
        rest = rest[bytes.endIndex...]
        return String(decoding: bytes, as: UTF8.self)
    }

    private static func skip(_ character: Unicode.Scalar, _ rest: inout ArraySlice<UInt8>) -> Bool {
        guard rest.first == UInt8(ascii: character) else { return false }
        rest.removeFirst()
        return true
    }
}
