/// Why a JSON Web Token is not valid; the description never quotes the token.
package enum JWTRefusal: Error, Equatable, CustomStringConvertible {
    case tooLong
    /// The given part of the token is malformed, for example because it is not valid Base64URL or lacks the expected
    /// JSON object.
    case malformed(Part)
    /// The algorithm is not a supported public-key algorithm.
    case algorithm
    /// The JWT header has `crit`, which demands extensions that are not supported.
    case criticalHeader
    /// No key of the key set has the token's `kid` and supports its algorithm.
    case unknownKey
    case wrongSignature
    /// `nbf` is in the future.
    case notYetValid
    /// The listed configuration keys are not set, so the server accepts no token.
    case missingSettings([String])
    case wrongIssuer
    case wrongAudience
    /// The claim is missing, or its value cannot be used.
    case claim(String)

    /// The parts of a token, between dots.
    package enum Part: String, Sendable {
        case header
        case claims
        case signature
    }

    package var description: String {
        switch self {
        case .tooLong: "it has more than \(JSONWebToken.maximumSize) bytes"
        case .malformed(let part): "its \(part.rawValue) cannot be read"
        case .algorithm: "its algorithm is not one of those for public keys"
        case .criticalHeader: "its header has the parameter crit"
        case .unknownKey: "the key set has no key with its kid and its algorithm"
        case .wrongSignature: "its signature is wrong"
        case .notYetValid: "it is not valid yet"
        case .missingSettings(let keys):
            "the server accepts no JSON Web Token until \(keys.joined(separator: " and ")) "
                + "\(keys.count == 1 ? "is" : "are") set; the value \"\(JWTPolicy.wildcard)\" accepts any"
        case .wrongIssuer: "it is from another issuer"
        case .wrongAudience: "it is for another audience"
        case .claim(let name): "its claim \(name) is missing or cannot be used"
        }
    }
}
