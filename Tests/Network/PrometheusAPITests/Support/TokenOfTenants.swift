import AccessControl
import MetricsModel
import PrometheusAPI

/// Accepts any token, and reads it as a dot-separated list of tenant names.
struct TokenOfTenants: AccessTokenDirectory {
    static var authentication: Authentication { .token(TokenAuthentication(Self())) }

    func caller(presenting token: String) -> Caller {
        let tenants = token.split(separator: ".").compactMap { try? TenantID(String($0)) }
        return Caller(name: token, tenants: .only(tenants), scopes: [.read, .write])
    }

    func note(_ refusal: AccessRefusal, of name: String?, from peer: String, for path: String) {}
}
