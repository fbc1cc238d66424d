internal import JSONCoding

/// A JSON Web Token as clients send it: header, claims and signature with dots between them (RFC 7519).
///
/// Nothing in it can be trusted before ``verify(_:)``.
struct JSONWebToken {
    /// The maximum size of a token in bytes.
    ///
    /// It is large enough for tokens that list hundreds of user groups.
    static let maximumSize = 16 << 10

    private let algorithm: SignatureAlgorithm
    private let keyID: String?
    /// The claims, which are decoded from the second of the token's three parts.
    private let claims: JSON
    private let signature: [UInt8]
    /// The signed bytes: the encoded header and claims, exactly as they were sent.
    private let message: [UInt8]

    /// Whether a string has the three dot-separated parts of a JSON Web Token; a ``PresentedToken`` never does.
    static func isLike(_ text: String) -> Bool { text.utf8.count { $0 == UInt8(ascii: ".") } == 2 }

    init(_ text: String) throws(JWTRefusal) {
        guard text.utf8.count <= Self.maximumSize else { throw .tooLong }
        let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        guard parts.count == 3 else { throw .malformed(.header) }
        let header = try Self.object(parts[0], .header)
        claims = try Self.object(parts[1], .claims)
        guard let signature = Base64URL.decode(parts[2]) else { throw .malformed(.signature) }
        guard let algorithm = header["alg"]?.string.flatMap(SignatureAlgorithm.init) else {
            throw .algorithm
        }
        guard header["crit"] == nil else { throw .criticalHeader }
        if let keyID = header["kid"] {
            guard let keyID = keyID.string else { throw .malformed(.header) }
            self.keyID = keyID
        } else {
            keyID = nil
        }
        self.algorithm = algorithm
        self.signature = signature
        message = Array(text.utf8.prefix(parts[0].count + 1 + parts[1].count))
    }

    /// Verifies the signature and returns the claims.
    ///
    /// - Throws: ``JWTRefusal/unknownKey`` or ``JWTRefusal/wrongSignature``.
    func verify(_ keys: JWTKeySet) throws(JWTRefusal) -> JSON {
        let key = try keys.key(keyID, for: algorithm)
        guard key.verifies(signature, of: message, by: algorithm) else { throw .wrongSignature }
        return claims
    }

    private static func object(
        _ part: some Collection<UInt8>,
        _ name: JWTRefusal.Part
    ) throws(JWTRefusal) -> JSON {
        guard let bytes = Base64URL.decode(part), let json = try? JSONReader.read(bytes),
            case .object = json
        else { throw .malformed(name) }
        return json
    }
}
