internal import MetricsModel

/// An access token as it is stored, without its secret.
package struct AccessToken: Sendable {
    package var id: String
    /// ``PresentedToken/hash`` of the token.
    package var hash: String
    /// The expiry time in milliseconds since the Unix epoch; nil if the token never expires.
    package var expiresAt: Int64?
    /// The caller that the token identifies.
    package var caller: Caller

    package init(id: String, hash: String, expiresAt: Int64?, caller: Caller) {
        self.id = id
        self.hash = hash
        self.expiresAt = expiresAt
        self.caller = caller
    }
}

/// All access tokens that are not revoked.
package struct AccessTokens: Sendable {
    private let tokens: [ByteString: AccessToken]

    /// A dummy hash to compare with if a token's ID is unknown.
    ///
    /// Rejecting an unknown ID then takes as long as rejecting a wrong secret.
    private static let noHash = String(repeating: "-", count: 64)

    package init(_ tokens: [AccessToken]) {
        self.tokens = Dictionary(tokens.map { (ByteString($0.id), $0) }) { first, _ in first }
    }

    /// Identifies the caller that presents a token.
    ///
    /// - Parameter now: Milliseconds since the Unix epoch.
    package func caller(presenting text: String, at now: Int64) throws(AccessRefusal) -> Caller {
        guard let presented = PresentedToken(text) else { throw .invalid }
        let token = tokens[bytesOf: presented.id]
        guard presented.matches(token?.hash ?? Self.noHash), let token else { throw .invalid }
        guard now < token.expiresAt ?? .max else { throw .expired }
        return token.caller
    }
}
