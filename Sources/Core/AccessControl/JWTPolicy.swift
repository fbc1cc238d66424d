internal import JSONCoding
internal import MetricsModel

/// The rules for accepting JSON Web Tokens and for mapping their claims to permissions.
package struct JWTPolicy: Sendable, Equatable {
    /// The required value of the `iss` claim.
    ///
    /// The value ``wildcard`` accepts any issuer. If the value is empty, every token is refused.
    package var issuer = ""
    /// The accepted values of the `aud` claim.
    ///
    /// The value ``wildcard`` accepts any audience. If the list is empty, every token is refused.
    package var audiences: [String] = []
    /// The claim that lists the tenants; like all claim names here, it is a dot-separated path.
    package var tenantClaim = "tenants"
    /// The claims that list scopes; a token gets the union of their scopes.
    package var scopeClaims = ["scope"]
    /// The prefix and suffix around the name of a scope in the ``scopeClaims``.
    package var scopePrefix = ""
    package var scopeSuffix = ""
    /// The name of the claim that holds a selector for the series that the caller may read; empty if no such claim is
    /// configured.
    package var selectorClaim = ""
    /// The scopes that a token gets if it has none of the ``scopeClaims``.
    package var defaultScopes: [Scope] = []

    /// Stands for any issuer, or any audience.
    package static let wildcard = "*"
    /// The maximum clock skew between an issuer and this server, in milliseconds.
    static let leeway: Int64 = 30_000
    /// The maximum size in bytes of `sub`, which appears in logs.
    private static let maximumSubjectSize = 255

    package init() {}

    /// The refusal for all tokens while the issuer or the audience is not configured; nil if both are set.
    ///
    /// Both settings are required because one key may sign tokens for several issuers and services. A valid signature
    /// alone therefore does not prove that a token is meant for this server (RFC 8725, 3.8 and 3.9).
    package var missingSettings: JWTRefusal? {
        let keys =
            (issuer.isEmpty ? ["auth.jwtIssuer"] : [])
            + (audiences.isEmpty ? ["auth.jwtAudience"] : [])
        return keys.isEmpty ? nil : .missingSettings(keys)
    }

    /// Derives the caller from the claims of a token.
    ///
    /// - Parameters:
    ///   - claims: The claims of a token whose signature was verified.
    ///   - now: Milliseconds since the Unix epoch.
    ///   - selector: Parses a selector.
    /// - Returns: The caller, and the time at which the token expires.
    func caller(
        with claims: JSON,
        at now: Int64,
        selector: (String) throws -> [LabelMatcher]
    ) throws(AccessRefusal) -> (caller: Caller, expiresAt: Int64) {
        guard let expiry = claims["exp"].flatMap(Self.milliseconds) else { throw .claim("exp") }
        guard now < expiry + Self.leeway else { throw .expired }
        if let start = claims["nbf"] {
            guard let start = Self.milliseconds(start) else { throw .claim("nbf") }
            guard now >= start - Self.leeway else { throw .webToken(.notYetValid) }
        }
        try checkIssuerAndAudience(claims)
        guard let subject = claims["sub"]?.string,
            1...Self.maximumSubjectSize ~= subject.utf8.count
        else { throw .claim("sub") }
        let caller = Caller(
            name: "jwt:" + subject,
            tenants: try tenants(claims),
            scopes: try scopes(claims),
            visible: try visible(claims, selector)
        )
        return (caller, expiry + Self.leeway)
    }

    private func checkIssuerAndAudience(_ claims: JSON) throws(AccessRefusal) {
        if let missingSettings { throw .webToken(missingSettings) }
        guard
            issuer == Self.wildcard
                || claims["iss"]?.string.map({ ByteString($0) }) == ByteString(issuer)
        else { throw .webToken(.wrongIssuer) }
        let named = claims["aud"].flatMap { $0.strings ?? $0.string.map { [$0] } } ?? []
        let isForUs = audiences.contains { audience in
            audience == Self.wildcard || named.contains { ByteString($0) == ByteString(audience) }
        }
        guard isForUs else { throw .webToken(.wrongAudience) }
    }

    /// Converts a `NumericDate` (seconds since the Unix epoch, possibly fractional) to milliseconds.
    private static func milliseconds(_ json: JSON) -> Int64? {
        guard let seconds = json.number else { return nil }
        return Int64(min(max(seconds, 0), 1e12) * 1000)
    }

    private func tenants(_ claims: JSON) throws(AccessRefusal) -> Caller.Tenants {
        let claim = claims.member(at: tenantClaim[...])
        guard let names = claim?.strings ?? claim?.string.map({ [$0] }) else {
            throw .claim(tenantClaim)
        }
        guard !names.contains(Caller.Tenants.allName) else { return .all }
        // A list of groups may contain names that are not valid tenant IDs; these are skipped.
        let tenants = names.compactMap { try? TenantID($0) }
        guard !tenants.isEmpty else { throw .claim(tenantClaim) }
        return .only(tenants)
    }

    /// Returns the scopes that the claims grant; scopes of other services are ignored.
    private func scopes(_ claims: JSON) throws(AccessRefusal) -> Set<Scope> {
        let present = scopeClaims.compactMap { name in
            claims.member(at: name[...]).map { (name, $0) }
        }
        guard !present.isEmpty else { return Set(defaultScopes) }
        var words: Set<ByteString> = []
        for (name, claim) in present {
            let own = claim.strings ?? claim.string?.split(separator: " ").map(String.init)
            guard let own else { throw .claim(name) }
            words.formUnion(own.map { ByteString($0) })
        }
        return Set(
            Scope.allCases.filter {
                words.contains(ByteString(scopePrefix + $0.rawValue + scopeSuffix))
            }
        )
    }

    private func visible(
        _ claims: JSON,
        _ parse: (String) throws -> [LabelMatcher]
    ) throws(AccessRefusal) -> [LabelMatcher] {
        guard !selectorClaim.isEmpty, let claim = claims.member(at: selectorClaim[...]) else {
            return []
        }
        guard let text = claim.string, let matchers = try? parse(text), !matchers.isEmpty else {
            throw .claim(selectorClaim)
        }
        return matchers
    }
}

extension AccessRefusal {
    fileprivate static func claim(_ name: String) -> AccessRefusal { .webToken(.claim(name)) }
}
