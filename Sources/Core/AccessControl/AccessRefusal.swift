package import MetricsModel

/// Why a request is refused; the description contains no secrets.
package enum AccessRefusal: Error, Equatable, CustomStringConvertible {
    /// The request has no credentials.
    case missing
    /// The credentials are malformed, unknown or revoked, or have a wrong secret.
    case invalid
    /// The token is authentic but has expired.
    case expired
    case webToken(JWTRefusal)
    /// The request has no token, and its mesh identity was forwarded from an address that is not a trusted proxy.
    case unknownProxy
    /// The request has no token, and its mesh identity arrived through a sidecar on a TLS connection.
    ///
    /// A sidecar forwards TLS traffic without reading it, so the client itself may have set the identity header.
    case sidecarWithTLS
    /// The proxy of the mesh does not identify the client.
    case noIdentity
    /// No rule matches the mesh identity.
    case foreignIdentity(String)
    case missingScope(Scope)
    /// The request names a tenant that is not the caller's.
    case foreignTenant(TenantID)
    /// The request names no tenant, although the caller has several tenants and must choose one.
    case unnamedTenant
    /// The route requires access to all tenants, but the caller has access to only some.
    case someTenants
    /// The caller may see only some series, and the route cannot filter by series.
    case partialView
    /// The access tokens, or the keys that verify JSON Web Tokens, have not been loaded yet; a later retry can succeed.
    case notReady

    /// The kinds of refusals that metrics count.
    package enum Reason: String, CaseIterable, Sendable {
        case missing
        case invalid
        case expired
        case scope
        case tenant
        case notReady = "not_ready"
    }

    package var reason: Reason {
        switch self {
        case .missing, .unknownProxy, .sidecarWithTLS: .missing
        case .invalid, .webToken, .noIdentity, .foreignIdentity: .invalid
        case .expired: .expired
        case .missingScope, .partialView: .scope
        case .foreignTenant, .unnamedTenant, .someTenants: .tenant
        case .notReady: .notReady
        }
    }

    package var description: String {
        switch self {
        case .missing:
            "an access token is required, as bearer token or as password of basic authentication"
        case .invalid: "the access token is not valid"
        case .expired: "the access token has expired"
        case .webToken(let refusal): "the JSON Web Token is not valid: \(refusal)"
        case .unknownProxy:
            "an access token is required: x-forwarded-client-cert counts only from the addresses in "
                + "auth.meshProxies"
        case .sidecarWithTLS:
            "x-forwarded-client-cert does not count from a sidecar, which passes TLS on unread; "
                + "remove http.tlsCertificateFile and http.tlsKeyFile, or use access tokens"
        case .noIdentity: "x-forwarded-client-cert does not have one SPIFFE ID of the client"
        case .foreignIdentity(let identity): "no rule of auth.meshIdentities is for \(identity)"
        case .missingScope(let scope): "the client does not have the scope \(scope.rawValue)"
        case .foreignTenant(let tenant): "the client has no access to the tenant \(tenant)"
        case .unnamedTenant:
            "the client has access to several tenants; name one in the header X-Scope-OrgID"
        case .someTenants:
            "the client has access to some tenants, and this path needs access to all"
        case .partialView:
            "the client may see some series of the tenant, and this path needs access to all"
        case .notReady: "access tokens cannot be checked yet"
        }
    }
}
