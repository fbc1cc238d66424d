package import AccessControl
internal import ConfigurationText

/// How the client and the tenant of a request are determined.
package struct AuthSettings: Sendable, Equatable {
    /// How requests name their tenant.
    package enum Mode: String, Sendable, CaseIterable {
        /// Every request belongs to the tenant `anonymous`.
        case none
        /// The header `X-Scope-OrgID` is required.
        case header
        /// Every request needs an access token, which says what the client may do.
        case token
    }

    package var mode = Mode.none
    /// The file or the URL with the keys for JSON Web Tokens; empty if there are none.
    package var jwtKeySet = ""
    /// The file with certificate authorities to trust for the key set URL besides the system's; empty if there is none.
    package var jwtKeySetTrustRootsFile = ""
    /// The file with the bearer token for the key set URL; empty if it needs none.
    package var jwtKeySetTokenFile = ""
    package var jwt = JWTPolicy()
    package var mesh = MeshAccess()

    /// The tenant of every request in mode `none`.
    package var noneTenant: String { "anonymous" }

    static let keys =
        [
            ConfigurationKey(
                "auth.mode",
                \.auth.mode,
                .choice,
                """
                Who may send requests. `none`: everyone, and there is only the tenant `anonymous`. `header`: \
                everyone, and the header `X-Scope-OrgID` names the tenant; a trusted proxy should set it. `token`: \
                clients with an access token, which `engram tokens create` makes; see docs/operation/access.md.
                """
            )
        ] + jwtKeys + meshKeys

    private static let jwtKeys = [
        ConfigurationKey(
            "auth.jwtKeySet",
            \.auth.jwtKeySet,
            .fileOrURL,
            holdsSecret: true,
            """
            The public keys of an identity provider (JWK set). If it is set, JSON Web Tokens that are signed with \
            one of them are access tokens too; see docs/operation/access.md. A changed file is loaded within seconds. A URL is \
            read every 5 minutes, and when a token names an unknown key.
            """
        ),
        ConfigurationKey(
            "auth.jwtKeySetTrustRootsFile",
            \.auth.jwtKeySetTrustRootsFile,
            .optionalPath,
            """
            PEM file with authorities that are trusted for the URL of the key set, besides those of the system. It is \
            read again for each request.
            """
        ),
        ConfigurationKey(
            "auth.jwtKeySetTokenFile",
            \.auth.jwtKeySetTokenFile,
            .optionalPath,
            """
            File with a bearer token for the URL of the key set, as the API server of Kubernetes needs it. It is read \
            again for each request.
            """
        ),
        ConfigurationKey(
            "auth.jwtIssuer",
            \.auth.jwt.issuer,
            .text,
            """
            The `iss` that a JSON Web Token must have; `*` accepts every issuer. While it is empty, these tokens are \
            refused.
            """
        ),
        ConfigurationKey(
            "auth.jwtAudience",
            \.auth.jwt.audiences,
            .texts,
            """
            `aud` of a JSON Web Token must have one of these; `*` also accepts tokens for other services. While it is \
            empty, these tokens are refused.
            """
        ),
        ConfigurationKey(
            "auth.jwtTenantClaim",
            \.auth.jwt.tenantClaim,
            .claim(orEmpty: false),
            "The claim with the tenant or a list of tenants; `*` is every tenant."
        ),
        ConfigurationKey(
            "auth.jwtScopeClaim",
            \.auth.jwt.scopeClaims,
            .claims,
            """
            The claims with the scopes, each as a list or separated by spaces. A token has the scopes of all of them; \
            other words in them are ignored.
            """
        ),
        ConfigurationKey(
            "auth.jwtScopePrefix",
            \.auth.jwt.scopePrefix,
            .text,
            "The prefix of each scope in a JSON Web Token: with `engram.`, `engram.admin` counts and `admin` does not."
        ),
        ConfigurationKey(
            "auth.jwtScopeSuffix",
            \.auth.jwt.scopeSuffix,
            .text,
            "The suffix of each scope in a JSON Web Token, such as `:metrics` for `read:metrics`."
        ),
        ConfigurationKey(
            "auth.jwtDefaultScopes",
            \.auth.jwt.defaultScopes,
            .scopes,
            "The scopes of JSON Web Tokens that have none of the claims in `auth.jwtScopeClaim`."
        ),
        ConfigurationKey(
            "auth.jwtSelectorClaim",
            \.auth.jwt.selectorClaim,
            .claim(orEmpty: true),
            """
            The claim with a selector such as `{team="a"}`: reads return only series that match. Tokens without the \
            claim can read all series of their tenants.
            """
        ),
    ]

    private static let meshKeys = [
        ConfigurationKey(
            "auth.meshProxies",
            \.auth.mesh.proxies,
            .networks,
            """
            The addresses from which the header `x-forwarded-client-cert` is trusted: the proxies of a service mesh. \
            The header applies to requests without an access token. If the HTTP server has TLS, the header is not \
            trusted from loopback.
            """
        ),
        ConfigurationKey(
            "auth.meshIdentities",
            \.auth.mesh.rules,
            .meshRules,
            """
            What the workloads of a service mesh may do. A rule has a SPIFFE ID, the tenants with `|` between them \
            (`*` is every tenant), and scopes. The ID may end with `/*`. A part of it may be `{tenant}`, which \
            then is the tenant too. The first matching rule applies.
            """
        ),
    ]
}

extension ServiceSettings {
    /// Returns warnings for JWT or mesh clients that are configured, but that other settings cause to be refused.
    func accessWarnings(sources: [String: ValueSource]) -> [ConfigurationWarning] {
        var refusals: [(key: String, text: String)] = []
        if !auth.jwtKeySet.isEmpty, let refusal = auth.jwt.missingSettings {
            refusals.append(("auth.jwtKeySet", "\(refusal)"))
        }
        if !http.tlsCertificateFile.isEmpty, auth.mesh.hasSidecars {
            refusals.append(("auth.meshProxies", "\(AccessRefusal.sidecarWithTLS)"))
        }
        return refusals.map {
            ConfigurationWarning(key: $0.key, source: sources[$0.key] ?? .standard, text: $0.text)
        }
    }
}
