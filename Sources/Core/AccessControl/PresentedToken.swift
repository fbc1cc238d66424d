internal import CCrypto

/// An access token as clients send it: `engram_ID_SECRET`.
///
/// The ID has 16 hexadecimal digits and the secret has 48. The secret has too many random bits to be recovered from its
/// stored hash by brute force, so a fast hash function is enough.
package struct PresentedToken: Sendable {
    /// Names the token in lists and logs; not a secret.
    package let id: String
    /// The whole token, a secret.
    package let text: String

    private static let prefix = "engram_"
    private static let idSize = 16
    private static let secretSize = 48

    /// Makes a new token.
    ///
    /// - Parameter generator: Must be cryptographically secure.
    package init(using generator: inout some RandomNumberGenerator) {
        let words = (0..<4).map { _ in String(hexadecimal: generator.next()) }
        id = words[0]
        text = Self.prefix + words[0] + "_" + words[1...].joined()
    }

    /// Reads a token; nil if the text does not have the form of one.
    package init?(_ text: String) {
        let parts = text.utf8.split(separator: UInt8(ascii: "_"), omittingEmptySubsequences: false)
        guard text.hasPrefix(Self.prefix), parts.count == 3, parts[1].count == Self.idSize,
            parts[2].count == Self.secretSize, parts.dropFirst().joined().allSatisfy(Self.isDigit)
        else { return nil }
        id = String(Substring(parts[1]))
        self.text = text
    }

    /// The SHA-256 of the text, as 64 hexadecimal digits.
    package var hash: String { Digest(text).hexadecimal }

    /// Whether a stored hash equals this token's hash; the comparison takes constant time.
    func matches(_ stored: String) -> Bool {
        let (own, stored) = (Array(hash.utf8), Array(stored.utf8))
        return own.count == stored.count && CRYPTO_memcmp(own, stored, own.count) == 0
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "f"): true
        default: false
        }
    }
}
