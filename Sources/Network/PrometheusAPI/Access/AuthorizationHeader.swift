internal import MetricsModel

/// The header `Authorization`.
enum AuthorizationHeader {
    /// The bearer token, or the password of basic authentication; the user name is ignored.
    ///
    /// - Returns: nil if the header has neither.
    static func token(_ value: String) -> String? {
        let parts = value.split(separator: " ", maxSplits: 1)
        guard parts.count == 2 else { return nil }
        let credentials = String(parts[1].drop { $0 == " " })
        switch parts[0].lowercased() {
        // InfluxDB clients use the scheme `Token`.
        case "bearer", "token": return credentials
        case "basic":
            guard let bytes = decoded(credentials),
                let colon = bytes.firstIndex(of: UInt8(ascii: ":"))
            else { return nil }
            return String(decoding: bytes[(colon + 1)...], as: UTF8.self)
        default: return nil
        }
    }

    /// Decodes base64; nil if the text is invalid or lacks its padding.
    private static func decoded(_ text: String) -> [UInt8]? {
        var digits = Array(text.utf8)
        while digits.last == UInt8(ascii: "=") { digits.removeLast() }
        let paddedCount = (digits.count + 3) / 4 * 4
        guard digits.count % 4 != 1, text.utf8.count >= paddedCount else { return nil }
        return Base64.decode(digits, alphabet: .standard)?.bytes
    }
}
