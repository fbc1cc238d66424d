internal import CCrypto

/// The SHA-256 of a text.
struct Digest: Hashable {
    private let bytes: [UInt8]

    init(_ text: String) {
        var text = text
        var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        text.withUTF8 { _ = SHA256($0.baseAddress, $0.count, &digest) }
        bytes = digest
    }

    /// The digest as 64 hexadecimal digits.
    var hexadecimal: String {
        stride(from: 0, to: bytes.count, by: 8).map { start in
            String(hexadecimal: bytes[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) })
        }.joined()
    }
}

extension String {
    /// Formats a number as 16 hexadecimal digits, with leading zeros.
    init(hexadecimal word: UInt64) {
        let digits = String(word, radix: 16)
        self = String(repeating: "0", count: 16 - digits.count) + digits
    }
}
