import AccessControl
import HTTPTypes
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// The credentials of one client per scope, each with access to all tenants, and the server's matching authentication.
struct Credentials {
    enum Kind: CaseIterable {
        case storedToken
        case webToken
        case meshIdentity
    }

    let authentication: Authentication
    /// What a client with the scope sends.
    let fields: [Scope: HTTPField]
    /// A header that must not authenticate any client.
    let wrong: HTTPField

    init(_ kind: Kind) throws {
        switch kind {
        case .storedToken: self.init(tokens: Scope.allCases)
        case .webToken: try self.init(webTokens: Scope.allCases)
        case .meshIdentity: try self.init(identities: Scope.allCases)
        }
    }

    private init(tokens scopes: [Scope]) {
        let callers = scopes.map { scope in
            (scope.rawValue, Caller(name: scope.rawValue, tenants: .all, scopes: [scope]))
        }
        authentication = TestTokens(Dictionary(uniqueKeysWithValues: callers)).authentication
        fields = Self.fields(scopes) { .bearer($0.rawValue) }
        wrong = .bearer("wrong")
    }

    private init(webTokens scopes: [Scope]) throws {
        let issuer = try TestIssuer()
        func token(_ scope: Scope, _ issuer: TestIssuer) throws -> HTTPField {
            let claims = #"{"sub":"ann","exp":9,"tenants":"*","scope":"email \#(scope.rawValue)"}"#
            return .bearer(try issuer.token(claims))
        }
        let verifier = JWTVerifier(.open, selector: { _ in [] })
        verifier.replace(try JWTKeySet(Array(TestIssuer.keySet(issuer).utf8)))
        authentication = .token(TokenAuthentication(WebTokens(verifier: verifier), pause: .zero))
        fields = try Self.fields(scopes) { try token($0, issuer) }
        wrong = try token(.read, TestIssuer())
    }

    private init(identities scopes: [Scope]) throws {
        var mesh = MeshAccess()
        mesh.proxies = ["127.0.0.0/8", "::1"].compactMap(IPNetwork.init)
        mesh.rules = try scopes.map { try MeshRule("spiffe://c/\($0.rawValue) * \($0.rawValue)") }
        authentication = .token(TokenAuthentication(TestTokens([:]), mesh: mesh, pause: .zero))
        fields = try Self.fields(scopes) { try .certificate("URI=spiffe://c/\($0.rawValue)") }
        wrong = try .certificate("By=spiffe://c/read")
    }

    private static func fields(
        _ scopes: [Scope],
        _ field: (Scope) throws -> HTTPField
    ) rethrows -> [Scope: HTTPField] {
        Dictionary(uniqueKeysWithValues: try scopes.map { ($0, try field($0)) })
    }
}

extension HTTPField {
    static func bearer(_ token: String) -> HTTPField {
        HTTPField(name: .authorization, value: "Bearer \(token)")
    }

    static func certificate(_ value: String) throws -> HTTPField {
        HTTPField(name: try #require(Name("x-forwarded-client-cert")), value: value)
    }
}

/// Accepts only JSON Web Tokens, and verifies them as if the current time were the Unix epoch.
private struct WebTokens: AccessTokenDirectory {
    let verifier: JWTVerifier

    func caller(presenting token: String) throws(AccessRefusal) -> Caller {
        guard let caller = try verifier.caller(presenting: token, at: 0) else { throw .invalid }
        return caller
    }

    func note(_ refusal: AccessRefusal, of name: String?, from peer: String, for path: String) {}
}

extension JWTPolicy {
    /// Accepts every issuer and every audience.
    static var open: JWTPolicy {
        var policy = JWTPolicy()
        (policy.issuer, policy.audiences) = (wildcard, [wildcard])
        return policy
    }
}
