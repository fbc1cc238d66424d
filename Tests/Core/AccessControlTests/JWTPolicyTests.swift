import JSONCoding
import MetricsModel
import Testing

@testable import AccessControl

/// What the claims of a token say about its caller.
@Suite struct JWTPolicyTests {
    /// Applies a policy to `claims`, and describes the resulting caller or the reason for the refusal.
    ///
    /// A caller is described by its tenants, its scopes and the values of its label matchers.
    private static func result(
        _ claims: String,
        at now: Int64 = 0,
        _ change: (inout JWTPolicy) -> Void = { _ in }
    ) throws -> String {
        var policy = JWTPolicy.open
        change(&policy)
        let json = try JSONReader.read(Array(claims.utf8))
        do throws(AccessRefusal) {
            let caller = try policy.caller(with: json, at: now) { text in
                guard text.hasPrefix("{") else { throw CancellationError() }
                return [LabelMatcher(name: "team", equals: text)]
            }.caller
            let tenants =
                if case .only(let tenants) = caller.tenants {
                    tenants.map(\.name).joined(separator: ",")
                } else {
                    "all"
                }
            let scopes = caller.scopes.map(\.rawValue).sorted().joined(separator: ",")
            return ([tenants, scopes] + caller.visible.map(\.value)).joined(separator: " ")
        } catch {
            if case .webToken(let refusal) = error { return "\(refusal)" }
            return "\(error)"
        }
    }

    private static func claim(_ name: String) -> String {
        JWTRefusal.claim(name).description
    }

    @Test func `time, issuer and audience are checked, with a leeway of half a minute`() throws {
        let rest = #""sub":"ann","tenants":"a","scope":"read""#
        let (early, expired) = ("\(JWTRefusal.notYetValid)", "\(AccessRefusal.expired)")
        for (times, now, expected) in [
            (#""exp":100"#, 129_999, "a read"), (#""exp":100"#, 130_000, expired),
            (#""exp":100.5"#, 130_000, "a read"), (#""exp":1e300"#, .max / 2, expired),
            (#""exp":-1e300"#, 0, "a read"), (#""exp":-1e300"#, 30_000, expired),
            (#""exp":"100""#, 0, Self.claim("exp")), (#""exp":null"#, 0, Self.claim("exp")),
            (#""iat":0"#, 0, Self.claim("exp")),
            (#""exp":200,"nbf":100"#, 69_999, early), (#""exp":200,"nbf":100"#, 70_000, "a read"),
            (#""exp":200,"nbf":"0""#, 0, Self.claim("nbf")),
        ] as [(String, Int64, String)] {
            #expect(try Self.result("{\(times),\(rest)}", at: now) == expected, "\(times) \(now)")
        }
        for (claims, expected) in [
            (#""iss":"i","aud":"x""#, "a read"), (#""iss":"i","aud":["z","y"]"#, "a read"),
            (#""iss":"j","aud":"x""#, "\(JWTRefusal.wrongIssuer)"),
            (#""aud":"x""#, "\(JWTRefusal.wrongIssuer)"),
            (#""iss":"i","aud":["z"]"#, "\(JWTRefusal.wrongAudience)"),
            (#""iss":"i","aud":[]"#, "\(JWTRefusal.wrongAudience)"),
            (#""iss":"i""#, "\(JWTRefusal.wrongAudience)"),
        ] {
            let result = try Self.result("{\"exp\":9,\(claims),\(rest)}") {
                ($0.issuer, $0.audiences) = ("i", ["x", "y"])
            }
            #expect(result == expected, "\(claims)")
        }
    }

    /// The arguments are claims in the formats of real identity providers, reduced to those with tenants and scopes.
    @Test(arguments: [
        // Keycloak, with a mapper for groups.
        (
            #""groups":["team-a","/b","team-c"],"scope":"openid email read write""#, "groups",
            "scope"
        ),
        (
            #""groups":["team-a","team-c"],"resource_access":{"engram":{"roles":["read","write","x"]}}"#,
            "groups", "resource_access.engram.roles"
        ),
        // Entra, Okta and Dex.
        (
            #""roles":["read","write"],"extension":{"tenants":["team-a","team-c"]}"#,
            "extension.tenants", "roles"
        ),
        (
            #""scp":["read","write"],"https://example.com/tenants":["team-a","team-c"]"#,
            "https://example.com/tenants", "scp"
        ),
    ])
    func `tenants and scopes come from any claim`(
        claims: String,
        tenant: String,
        scope: String
    )
        throws
    {
        let result = try Self.result("{\"sub\":\"ann\",\"exp\":9,\(claims)}") {
            ($0.tenantClaim, $0.scopeClaims) = (tenant, [scope])
        }
        #expect(result == "team-a,team-c read,write")
    }

    @Test func `a service account of Kubernetes writes to the tenant of its namespace`() throws {
        let claims = """
            {"sub":"system:serviceaccount:team-a:prometheus","exp":9,"aud":["engram"],
            "kubernetes.io":{"namespace":"team-a","serviceaccount":{"name":"prometheus"}}}
            """
        let result = try Self.result(claims) {
            ($0.tenantClaim, $0.defaultScopes) = ("kubernetes.io.namespace", [.write])
        }
        #expect(result == "team-a write")
    }

    @Test func `claims that cannot be used are refused, and absent ones allow nothing`() throws {
        for (claims, expected) in [
            (#""sub":"s","tenants":"a""#, "a "), (#""sub":"s","tenants":["a","*"]"#, "all "),
            (#""sub":"s","tenants":"a","scope":"""#, "a "),
            (#""sub":"s","tenants":"a","scope":7"#, Self.claim("scope")),
            (#""sub":"s","tenants":"a","scope":["read",7]"#, Self.claim("scope")),
            (#""sub":"s","scope":"read""#, Self.claim("tenants")),
            (#""sub":"s","tenants":[]"#, Self.claim("tenants")),
            (#""sub":"s","tenants":["/a"," "]"#, Self.claim("tenants")),
            (#""sub":"s","tenants":{"a":1}"#, Self.claim("tenants")),
            (#""tenants":"a""#, Self.claim("sub")), (#""sub":"","tenants":"a""#, Self.claim("sub")),
            (#""sub":"s","tenants":"a","only":"{x}""#, "a  {x}"),
            (#""sub":"s","tenants":"a","only":"""#, Self.claim("only")),
            (#""sub":"s","tenants":"a","only":null"#, Self.claim("only")),
            (#""sub":"s","tenants":"a","only":["{x}"]"#, Self.claim("only")),
        ] {
            let result = try Self.result("{\"exp\":9,\(claims)}") { $0.selectorClaim = "only" }
            #expect(result == expected, "\(claims)")
        }
    }

    @Test(
        arguments: [
            ("", [], "auth.jwtIssuer and auth.jwtAudience are"), ("i", [], "auth.jwtAudience is"),
            ("*", [], "auth.jwtAudience is"), ("", ["x"], "auth.jwtIssuer is"),
        ] as [(String, [String], String)]
    )
    func `no token is accepted until issuer and audience are set`(
        issuer: String,
        audiences: [String],
        missing: String
    ) throws {
        let claims = #"{"sub":"s","exp":9,"iss":"i","aud":"x","tenants":"*"}"#
        let result = try Self.result(claims) { ($0.issuer, $0.audiences) = (issuer, audiences) }
        #expect(
            result
                == "the server accepts no JSON Web Token until \(missing) set; the value \"*\" accepts any"
        )
    }

    @Test func `only the settings have wildcards, and texts that look alike differ`() throws {
        for (claims, expected) in [
            (#""iss":"\u00e9","aud":"\u00e9""#, "a "),
            (#""iss":"\u00e9","aud":"\u00e9","\u00e9":1,"e\u0301":2"#, "a "),
            (#""iss":"e\u0301","aud":"\u00e9""#, "\(JWTRefusal.wrongIssuer)"),
            (#""iss":"\u00e9","aud":"e\u0301""#, "\(JWTRefusal.wrongAudience)"),
            (#""iss":"*","aud":"\u00e9""#, "\(JWTRefusal.wrongIssuer)"),
            (#""iss":"\u00e9","aud":"*""#, "\(JWTRefusal.wrongAudience)"),
        ] {
            let result = try Self.result(#"{"sub":"s","exp":9,"tenants":"a",\#(claims)}"#) {
                ($0.issuer, $0.audiences) = ("\u{E9}", ["\u{E9}"])
            }
            #expect(result == expected, "\(claims)")
        }
    }

    @Test func `a tenant that a token has twice counts once`() throws {
        #expect(try Self.result(#"{"sub":"s","exp":9,"tenants":["b","a","b"]}"#) == "b,a ")
    }

    @Test(arguments: [
        (#""scp":"read""#, "read"), (#""roles":["write"]"#, "write"),
        (#""scp":"read","roles":["write"]"#, "read,write"), (#""roles":[]"#, ""),
        (#""scope":"admin""#, "rules"),
    ])
    func `a token has the scopes of all claims, and the default ones without any`(
        claims: String,
        scopes: String
    ) throws {
        let result = try Self.result(#"{"sub":"s","exp":9,"tenants":"a",\#(claims)}"#) {
            ($0.scopeClaims, $0.defaultScopes) = (["scp", "roles"], [.rules])
        }
        #expect(result == "a \(scopes)")
    }

    @Test(arguments: [
        ("", "", "admin"), ("engram.", "", "write"), ("", ":metrics", "read"),
        ("engram.", ":metrics", "rules"),
    ])
    func `only scopes with the prefix and the suffix count`(
        prefix: String,
        suffix: String,
        scopes: String
    ) throws {
        let words = "admin engram.write read:metrics engram.rules:metrics"
        let result = try Self.result(#"{"sub":"s","exp":9,"tenants":"a","scope":"\#(words)"}"#) {
            ($0.scopePrefix, $0.scopeSuffix) = (prefix, suffix)
        }
        #expect(result == "a \(scopes)")
    }
}
