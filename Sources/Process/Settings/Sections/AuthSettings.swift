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
    /// A file with additional certificate authorities to trust when the key set is fetched from a URL; empty if only
    /// the system's authorities are trusted.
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
                How requests are authenticated. With `none`, there is no authentication, and the only tenant is \
                `anonymous`. With `header`, Engram trusts the tenant in the header `X-Scope-OrgID`, which a trusted \
                proxy should set. With `token`, clients need an access token, such as one from `engram tokens create`; \
                see docs/operation/access.md.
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
            File or URL with the public keys of an identity provider (JWK set). Engram accepts JSON Web Tokens signed \
            with these keys as access tokens; see docs/operation/access.md. A changed file is loaded within seconds. A \
            URL is read every 5 minutes, and when a token names an unknown key.
            """
        ),
        ConfigurationKey(
            "auth.jwtKeySetTrustRootsFile",
            \.auth.jwtKeySetTrustRootsFile,
            .optionalPath,
            """
            PEM file with certificate authorities to trust, in addition to the system's, when Engram fetches \
            `auth.jwtKeySet` from a URL. The file is read again for each fetch.
            """
        ),
        ConfigurationKey(
            "auth.jwtKeySetTokenFile",
            \.auth.jwtKeySetTokenFile,
            .optionalPath,
            """
            File with a bearer token that Engram sends when it fetches `auth.jwtKeySet` from a URL. The Kubernetes API \
            server requires such a token. The file is read again for each fetch.
            """
        ),
        ConfigurationKey(
            "auth.jwtIssuer",
            \.auth.jwt.issuer,
            .text,
            """
            The issuer (`iss` claim) that a JSON Web Token must have; `*` accepts every issuer. If this is empty, all \
            JSON Web Tokens are refused.
            """
        ),
        ConfigurationKey(
            "auth.jwtAudience",
            \.auth.jwt.audiences,
            .texts,
            """
            Accepted audiences: the `aud` claim of a JSON Web Token must contain one of them. `*` also accepts tokens \
            that were issued for other services. If the list is empty, all JSON Web Tokens are refused.
            """
        ),
        ConfigurationKey(
            "auth.jwtTenantClaim",
            \.auth.jwt.tenantClaim,
            .claim(orEmpty: false),
            """
            The claim of a JSON Web Token that names the tenant or tenants that the client may access. The value `*` \
            in the claim means every tenant.
            """
        ),
        ConfigurationKey(
            "auth.jwtScopeClaim",
            \.auth.jwt.scopeClaims,
            .claims,
            """
            The claims of a JSON Web Token that hold its scopes (permissions such as `read`). Each claim may be a list \
            or a space-separated string. Engram combines the scopes of all these claims, and ignores unknown scopes.
            """
        ),
        ConfigurationKey(
            "auth.jwtScopePrefix",
            \.auth.jwt.scopePrefix,
            .text,
            """
            The prefix that scopes in a JSON Web Token must have. With the prefix `engram.`, the value `engram.admin` \
            grants the scope `admin`, and a plain `admin` is ignored.
            """
        ),
        ConfigurationKey(
            "auth.jwtScopeSuffix",
            \.auth.jwt.scopeSuffix,
            .text,
            """
            The suffix that scopes in a JSON Web Token must have. With the suffix `:metrics`, the value `read:metrics` \
            grants the scope `read`.
            """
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
            The claim of a JSON Web Token that holds a selector such as `{team="a"}`. The client can read only series \
            that match the selector. Tokens without the claim can read all series of their tenants.
            """
        ),
    ]

    private static let meshKeys = [
        ConfigurationKey(
            "auth.meshProxies",
            \.auth.mesh.proxies,
            .networks,
            """
            The addresses of trusted service mesh proxies. If a request from such an address has no access token, the \
            header `x-forwarded-client-cert` identifies the client. If the HTTP server uses TLS, Engram ignores this \
            header on loopback connections.
            """
        ),
        ConfigurationKey(
            "auth.meshIdentities",
            \.auth.mesh.rules,
            .meshRules,
            """
            Rules that grant access to the workloads of a service mesh; the first matching rule applies. A rule \
            consists of a SPIFFE ID, the tenants (`a|b`, or `*` for all), and scopes such as `read`. An ID that ends \
            with `/*` matches by prefix. To take the tenant from the ID, write `{tenant}` both as a segment of the ID \
            and as the rule's tenant.
            """
        ),
    ]
}

extension ServiceSettings {
    /// Returns warnings if JWT or mesh authentication is configured but cannot succeed with the other settings.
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
