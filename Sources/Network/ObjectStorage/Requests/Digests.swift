internal import CCrypto
internal import MetricsModel

/// The hash functions that S3 asks for.
enum Digests {
    static func sha256(_ bytes: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        SHA256(bytes, bytes.count, &digest)
        return digest
    }

    /// HMAC with SHA-256.
    static func hmac(_ text: String, key: [UInt8]) -> [UInt8] {
        var code = [UInt8](repeating: 0, count: Int(SHA256_DIGEST_LENGTH))
        let (bytes, size) = (Array(text.utf8), code.count)
        let result = EVP_Q_mac(
            nil,
            "HMAC",
            nil,
            "SHA256",
            nil,
            key,
            key.count,
            bytes,
            bytes.count,
            &code,
            size,
            nil
        )
        precondition(result != nil, "OpenSSL has no HMAC with SHA-256")
        return code
    }

    /// The MD5 digest in Base64; nil if OpenSSL has no MD5, as in FIPS mode.
    static func md5(_ bytes: [UInt8]) -> String? {
        var digest = [UInt8](repeating: 0, count: 16)
        guard EVP_Q_digest(nil, "MD5", nil, bytes, bytes.count, &digest, nil) == 1 else {
            ERR_clear_error()
            return nil
        }
        return Base64.encode(digest)
    }

    static func hexadecimal(_ bytes: [UInt8]) -> String {
        let digits = Array("0123456789abcdef".utf8)
        let text = bytes.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
        return String(decoding: text, as: UTF8.self)
    }
}
