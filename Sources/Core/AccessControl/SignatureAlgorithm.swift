/// How a JSON Web Token is signed (RFC 7518, section 3, and RFC 8037).
///
/// `none` and shared-secret algorithms are not supported, so a public key can never be misused as a shared secret.
enum SignatureAlgorithm: String {
    case rs256 = "RS256"
    case rs384 = "RS384"
    case rs512 = "RS512"
    case ps256 = "PS256"
    case ps384 = "PS384"
    case ps512 = "PS512"
    case es256 = "ES256"
    case es384 = "ES384"
    case es512 = "ES512"
    case edDSA = "EdDSA"
    /// The newer name (RFC 9864) for EdDSA with the curve Ed25519, which is the only EdDSA curve that Engram supports.
    case ed25519 = "Ed25519"

    /// The kind of key that the algorithm needs.
    enum KeyKind: Equatable {
        case rsa
        /// An elliptic curve; each coordinate of a point and each half of a signature has `size` bytes.
        case curve(size: Int)
        case ed25519
    }

    var keyKind: KeyKind {
        switch self {
        case .rs256, .rs384, .rs512, .ps256, .ps384, .ps512: .rsa
        case .es256: .curve(size: 32)
        case .es384: .curve(size: 48)
        case .es512: .curve(size: 66)
        case .edDSA, .ed25519: .ed25519
        }
    }

    var isPSS: Bool { [.ps256, .ps384, .ps512].contains(self) }
}
