internal import JSONCoding
internal import MetricsModel

/// The public keys of the issuer of JSON Web Tokens (RFC 7517, section 5).
package struct JWTKeySet: Sendable {
    /// The error for bytes that are not a usable key set.
    package enum Failure: Error, Equatable, CustomStringConvertible {
        case notJSON(offset: Int)
        /// The JSON has no `keys` array.
        case noKeys
        /// None of the set's `count` keys is a public signature key for a supported algorithm.
        case noUsableKey(count: Int)

        package var description: String {
            switch self {
            case .notJSON(let offset): "the key set is not valid JSON at byte \(offset)"
            case .noKeys: "the key set has no list \"keys\""
            case .noUsableKey(let count):
                "none of the \(count) keys in the key set is an RSA key of at least 2048 bits, an EC key "
                    + "or an Ed25519 key for signatures"
            }
        }
    }

    private let keys: [VerificationKey]

    /// The maximum size of a key set in bytes.
    package static let maximumSize = 1 << 20

    /// Reads a key set; keys for other purposes and of unknown kinds are ignored.
    package init(_ bytes: [UInt8]) throws(Failure) {
        let json: JSON
        do throws(JSONReader.Failure) {
            json = try JSONReader.read(bytes)
        } catch {
            throw .notJSON(offset: error.offset)
        }
        guard case .array(let elements)? = json["keys"] else { throw .noKeys }
        keys = elements.compactMap(VerificationKey.init)
        guard !keys.isEmpty else { throw .noUsableKey(count: elements.count) }
    }

    /// The number of usable keys.
    package var count: Int { keys.count }

    /// Returns the key that verifies a token.
    ///
    /// - Parameter id: The `kid` of the token. If it is nil, exactly one key must support the algorithm.
    func key(_ id: String?, for algorithm: SignatureAlgorithm) throws(JWTRefusal) -> VerificationKey
    {
        let id = id.map { ByteString($0) }
        let fitting = keys.filter { (id == nil || $0.id == id) && $0.isFor(algorithm) }
        guard let key = fitting.first, fitting.count == 1 || id != nil else { throw .unknownKey }
        return key
    }
}
