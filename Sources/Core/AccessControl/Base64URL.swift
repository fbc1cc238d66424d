internal import MetricsModel

/// Base64 with the URL-safe alphabet and without padding (RFC 4648, section 5), as JSON Web Tokens use it.
package enum Base64URL {
    /// - Returns: nil if the text is not the canonical encoding of any bytes.
    package static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
        guard text.count % 4 != 1, let decoded = Base64.decode(text, alphabet: .url),
            decoded.leftover == 0
        else { return nil }
        return decoded.bytes
    }
}
