internal import Foundation

/// The header `Authorization`.
enum AuthorizationHeader {
    /// The bearer token, or the password of basic authentication, whose user name is ignored.
    ///
    /// - Returns: nil if the header has neither.
    static func token(_ value: String) -> String? {
        let parts = value.split(separator: " ", maxSplits: 1)
        guard parts.count == 2 else { return nil }
        let credentials = String(parts[1].drop { $0 == " " })
        switch parts[0].lowercased() {
        // Clients of InfluxDB say "Token".
        case "bearer", "token": return credentials
        case "basic":
            guard let bytes = Data(base64Encoded: credentials),
                let colon = bytes.firstIndex(of: UInt8(ascii: ":"))
            else { return nil }
            return String(decoding: bytes[(colon + 1)...], as: UTF8.self)
        default: return nil
        }
    }
}
