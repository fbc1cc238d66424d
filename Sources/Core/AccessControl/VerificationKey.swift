internal import CCrypto
internal import JSONCoding
internal import MetricsModel

/// The public key of an issuer.
///
/// `@unchecked Sendable`: libcrypto counts references to the key atomically, and verifying does not change it.
final class VerificationKey: @unchecked Sendable {
    /// The `kid` of the key.
    let id: ByteString?
    private let kind: SignatureAlgorithm.KeyKind
    /// The only algorithm that the key may be used with (`alg`); nil allows every algorithm for its kind of key.
    private let algorithm: String?
    private let key: OpaquePointer

    /// The minimum size of an RSA modulus in bytes (RFC 7518, section 3.3).
    private static let minimumModulusSize = 256
    private static let maximumModulusSize = 2048

    /// Reads a JSON Web Key (RFC 7517).
    ///
    /// - Returns: nil if it is not a public signature key of a supported type.
    init?(_ json: JSON) {
        guard json["use"] == nil || json["use"] == .string("sig"),
            json["key_ops"] == nil || json["key_ops"]?.strings?.contains("verify") == true,
            let (kind, encoded) = Self.publicKey(json)
        else { return nil }
        var start: UnsafePointer<UInt8>?
        let key = encoded.withUnsafeBufferPointer { bytes in
            start = bytes.baseAddress
            return d2i_PUBKEY(nil, &start, bytes.count)
        }
        guard let key else {
            ERR_clear_error()
            return nil
        }
        self.kind = kind
        self.key = key
        id = json["kid"]?.string.map { ByteString($0) }
        algorithm = json["alg"]?.string
    }

    deinit { EVP_PKEY_free(key) }

    func isFor(_ algorithm: SignatureAlgorithm) -> Bool {
        kind == algorithm.keyKind && (self.algorithm ?? algorithm.rawValue) == algorithm.rawValue
    }

    /// Whether the signature of a message is valid; the key must support the algorithm.
    func verifies(
        _ signature: [UInt8],
        of message: [UInt8],
        by algorithm: SignatureAlgorithm
    ) -> Bool {
        var signature = signature
        if case .curve(let size) = kind {
            guard signature.count == 2 * size else { return false }
            signature = DER.sequence(
                DER.integer(signature.prefix(size)),
                DER.integer(signature.suffix(size))
            )
        }
        // Clear the thread-local error queue, so that other users of libcrypto do not see errors from this call.
        defer { ERR_clear_error() }
        guard let context = EVP_MD_CTX_new() else { return false }
        defer { EVP_MD_CTX_free(context) }
        var details: OpaquePointer?
        guard EVP_DigestVerifyInit(context, &details, algorithm.digest, nil, key) == 1,
            !algorithm.isPSS || Self.usePSS(details)
        else { return false }
        return EVP_DigestVerify(context, signature, signature.count, message, message.count) == 1
    }

    /// Selects PSS padding with a salt as long as the digest (RFC 7518, section 3.5).
    private static func usePSS(_ details: OpaquePointer?) -> Bool {
        EVP_PKEY_CTX_set_rsa_padding(details, RSA_PKCS1_PSS_PADDING) == 1
            && EVP_PKEY_CTX_set_rsa_pss_saltlen(details, RSA_PSS_SALTLEN_DIGEST) == 1
    }

    /// The key as `SubjectPublicKeyInfo` (RFC 5280, section 4.1).
    private static func publicKey(_ json: JSON) -> (SignatureAlgorithm.KeyKind, [UInt8])? {
        func bytes(_ name: String) -> [UInt8]? {
            json[name]?.string.flatMap { Base64URL.decode($0.utf8) }
        }
        switch (json["kty"]?.string, json["crv"]?.string) {
        case ("RSA", _):
            guard let modulus = bytes("n")?.drop(while: { $0 == 0 }), let exponent = bytes("e"),
                minimumModulusSize...maximumModulusSize ~= modulus.count, exponent.count <= 8
            else { return nil }
            let numbers = DER.sequence(DER.integer(modulus), DER.integer(exponent))
            return (.rsa, DER.sequence(ObjectID.rsa, DER.bitString(numbers)))
        case ("EC", let curve?):
            guard let (size, name) = ObjectID.curves[curve], let x = bytes("x"), let y = bytes("y"),
                x.count == size, y.count == size
            else { return nil }
            let algorithm = DER.sequence(ObjectID.curve, name)
            return (.curve(size: size), DER.sequence(algorithm, DER.bitString([4] + x + y)))
        case ("OKP", "Ed25519"):
            guard let x = bytes("x"), x.count == 32 else { return nil }
            return (.ed25519, DER.sequence(ObjectID.ed25519, DER.bitString(x)))
        default: return nil
        }
    }
}

extension SignatureAlgorithm {
    /// The digest algorithm; nil for Ed25519, which has a digest of its own.
    fileprivate var digest: OpaquePointer? {
        switch self {
        case .rs256, .ps256, .es256: EVP_sha256()
        case .rs384, .ps384, .es384: EVP_sha384()
        case .rs512, .ps512, .es512: EVP_sha512()
        case .edDSA, .ed25519: nil
        }
    }
}

/// The ASN.1 object identifiers of algorithms (RFC 3279, RFC 5480 and RFC 8410).
private enum ObjectID {
    /// The RSA algorithm identifier with its parameter, which is null.
    static let rsa: [UInt8] = DER.sequence(
        [0x06, 9, 0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 0x01, 0x01, 0x01],
        [0x05, 0]
    )
    static let curve: [UInt8] = [0x06, 7, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x02, 0x01]
    static let ed25519: [UInt8] = DER.sequence([0x06, 3, 0x2B, 0x65, 0x70])

    /// The coordinate size and object ID of each curve, by its name in a JSON Web Key.
    static let curves: [String: (size: Int, name: [UInt8])] = [
        "P-256": (32, [0x06, 8, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07]),
        "P-384": (48, [0x06, 5, 0x2B, 0x81, 0x04, 0x00, 0x22]),
        "P-521": (66, [0x06, 5, 0x2B, 0x81, 0x04, 0x00, 0x23]),
    ]
}
