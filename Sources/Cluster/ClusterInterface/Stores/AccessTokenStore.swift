public import MetricsModel

/// The storage of access tokens.
///
/// Every call throws ``StoreError``.
public protocol AccessTokenStore: Sendable {
    /// All tokens, oldest first; nil if no token was created or revoked since `version`.
    ///
    /// - Parameter version: The ``AccessTokenList/version`` that the caller already has; nil to always read the tokens.
    func accessTokens(changedSince version: Int64?) async throws -> AccessTokenList?

    /// Adds a token.
    ///
    /// - Parameter lifetime: The time until it expires; nil if it does not.
    func create(_ token: AccessTokenDefinition, lifetime: Duration?) async throws

    /// Removes a token.
    ///
    /// - Returns: false if there is none with this ID.
    func revokeAccessToken(_ id: String) async throws -> Bool

    /// Notes that tokens were used.
    ///
    /// - Parameter uses: The time since the last use of each token, by ID.
    func noteUses(ofAccessTokens uses: [String: Duration]) async throws
}

/// All access tokens at one time.
public struct AccessTokenList: Sendable, Equatable {
    /// The version of the list, which changes whenever a token is created or revoked.
    public var version: Int64
    public var tokens: [AccessTokenRow]

    public init(version: Int64, tokens: [AccessTokenRow]) {
        self.version = version
        self.tokens = tokens
    }
}

/// The permissions of an access token, and the data by which it is recognised.
public struct AccessTokenDefinition: Sendable, Equatable, Codable {
    /// The part of the token that is not secret; not empty.
    public var id: String
    /// SHA-256 of the token, in hexadecimal digits.
    public var hash: String
    /// The tenants that the token is valid for, at least one; nil for all tenants.
    public var tenants: [TenantID]?
    /// The names of the token's scopes, which must not contain line breaks.
    public var scopes: [String]
    /// The PromQL selector that restricts reads with this token to the matching series; empty if reads are
    /// unrestricted.
    public var selector: String
    /// The purpose of the token, as given by its creator.
    public var comment: String

    public init(
        id: String,
        hash: String,
        tenants: [TenantID]?,
        scopes: [String],
        selector: String = "",
        comment: String = ""
    ) {
        self.id = id
        self.hash = hash
        self.tenants = tenants
        self.scopes = scopes
        self.selector = selector
        self.comment = comment
    }
}

/// An access token, as stored.
///
/// Times are by the store's clock, in milliseconds since the Unix epoch.
public struct AccessTokenRow: Sendable, Equatable, Codable {
    public var definition: AccessTokenDefinition
    public var createdAt: Int64
    /// The expiry time; nil if the token does not expire.
    public var expiresAt: Int64?
    /// The time of the last use; nil if the token was never used.
    public var lastUsedAt: Int64?

    public init(
        definition: AccessTokenDefinition,
        createdAt: Int64,
        expiresAt: Int64?,
        lastUsedAt: Int64?
    ) {
        self.definition = definition
        self.createdAt = createdAt
        self.expiresAt = expiresAt
        self.lastUsedAt = lastUsedAt
    }
}
