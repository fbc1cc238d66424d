import Synchronization
import TestSupport
import Testing

@testable import AccessControl

/// Tests the verification of complete, signed tokens.
@Suite struct JWTVerifierTests {
    private static let claims = #"{"sub":"ann","exp":100,"tenants":"a","scope":"read"}"#
    private static let now: Int64 = 50_000

    private static func verifier(_ keys: String) throws -> JWTVerifier {
        let verifier = JWTVerifier(.open, selector: { _ in [] })
        verifier.replace(try JWTKeySet(Array(keys.utf8)))
        return verifier
    }

    private static func refusal(_ token: String, by verifier: JWTVerifier) -> AccessRefusal? {
        do throws(AccessRefusal) {
            _ = try verifier.caller(presenting: token, at: now)
            return nil
        } catch {
            return error
        }
    }

    @Test(arguments: TestIssuer.algorithms)
    func `a token is accepted if its signature is right`(algorithm: String) throws {
        let issuer = try TestIssuer(algorithm)
        let verifier = try Self.verifier(TestIssuer.keySet(issuer))
        let token = try issuer.token(Self.claims)
        let caller = try verifier.caller(presenting: token, at: Self.now)
        #expect(caller?.name == "jwt:ann" && caller?.scopes == [.read])

        let parts = token.split(separator: ".")
        let changed = try issuer.token(#"{"sub":"bob","exp":100,"tenants":"b"}"#)
            .split(separator: ".")
        let mixed = [parts[0], changed[1], parts[2]].joined(separator: ".")
        #expect(Self.refusal(mixed, by: verifier) == .webToken(.wrongSignature))
    }

    @Test func `key ID, algorithm and kind of key have to agree`() throws {
        let (rsa, curve) = (try TestIssuer("RS256", keyID: "r"), try TestIssuer(keyID: "c"))
        let verifier = try Self.verifier(TestIssuer.keySet(rsa, curve))
        for (header, expected) in [
            (#"{"alg":"RS256","kid":"r"}"#, nil),
            // The key ID may be omitted, because the key set has only one key for RS256.
            (#"{"alg":"RS256"}"#, nil),
            (#"{"alg":"RS256","kid":"c"}"#, .unknownKey),
            (#"{"alg":"RS256","kid":"x"}"#, .unknownKey),
            // The key `r` is restricted to RS256, so it is not used for other RSA algorithms.
            (#"{"alg":"RS512","kid":"r"}"#, .unknownKey),
            (#"{"alg":"PS256","kid":"r"}"#, .unknownKey),
            (#"{"alg":"ES256","kid":"c"}"#, .wrongSignature),
            (#"{"alg":"none"}"#, .algorithm), (#"{"alg":"HS256","kid":"r"}"#, .algorithm),
            (#"{"alg":"rs256","kid":"r"}"#, .algorithm), (#"{"kid":"r"}"#, .algorithm),
            (#"{"alg":"RS256","kid":7}"#, .malformed(.header)),
            (#"{"alg":"RS256","kid":"r","crit":["b64"]}"#, .criticalHeader),
            (#"{"alg":"RS256","alg":"RS256","kid":"r"}"#, .malformed(.header)),
            (#"["RS256"]"#, .malformed(.header)), ("", .malformed(.header)),
        ] as [(String, JWTRefusal?)] {
            let token = try rsa.token(Self.claims, header: header)
            #expect(
                Self.refusal(token, by: verifier) == expected.map(AccessRefusal.webToken),
                "\(header)"
            )
        }
    }

    @Test func `a token without a key ID needs a key set with one key for it`() throws {
        let issuer = try TestIssuer("EdDSA", keyID: "a")
        let token = try issuer.token(Self.claims, header: #"{"alg":"EdDSA"}"#)
        let other = try TestIssuer("EdDSA", keyID: "b")
        #expect(Self.refusal(token, by: try Self.verifier(TestIssuer.keySet(issuer))) == nil)
        let both = try Self.verifier(TestIssuer.keySet(issuer, other))
        #expect(Self.refusal(token, by: both) == .webToken(.unknownKey))
    }

    @Test func `a replaced key set refuses tokens that were accepted before`() throws {
        let (old, new) = (try TestIssuer(keyID: "old"), try TestIssuer(keyID: "new"))
        let asked = Atomic(0)
        let verifier = JWTVerifier(
            .open,
            selector: { _ in [] },
            onUnknownKey: { asked.add(1, ordering: .relaxed) }
        )
        let token = try old.token(Self.claims)
        #expect(Self.refusal(token, by: verifier) == .notReady)
        verifier.replace(try JWTKeySet(Array(TestIssuer.keySet(old).utf8)))
        #expect(Self.refusal(token, by: verifier) == nil)
        #expect(asked.load(ordering: .relaxed) == 0)
        verifier.replace(try JWTKeySet(Array(TestIssuer.keySet(new).utf8)))
        #expect(Self.refusal(token, by: verifier) == .webToken(.unknownKey))
        #expect(asked.load(ordering: .relaxed) == 1)
    }

    @Test func `an accepted token is refused when it expires`() throws {
        let issuer = try TestIssuer()
        let verifier = try Self.verifier(TestIssuer.keySet(issuer))
        let token = try issuer.token(Self.claims)
        let end: Int64 = 100_000 + JWTPolicy.leeway
        for now in [0, end - 1] {
            #expect(try verifier.caller(presenting: token, at: now) != nil)
        }
        #expect(throws: AccessRefusal.expired) {
            try verifier.caller(presenting: token, at: end)
        }
    }

    @Test func `other texts are no JSON Web Tokens, and long ones are refused`() throws {
        let verifier = try Self.verifier(TestIssuer.keySet(TestIssuer()))
        for text in ["", "a.b", "a.b.c.d", "engram_0_1"] {
            #expect(try verifier.caller(presenting: text, at: 0) == nil)
        }
        let long = String(repeating: "A", count: JSONWebToken.maximumSize) + ".."
        #expect(Self.refusal(long, by: verifier) == .webToken(.tooLong))
    }

    @Test func `keys that cannot check signatures are ignored`() throws {
        let key = try TestIssuer().key
        for (set, error) in [
            ("", .notJSON(offset: 0)), ("{\"keys\":", .notJSON(offset: 8)), ("{}", .noKeys),
            (#"{"keys":{}}"#, .noKeys), (#"{"keys":[]}"#, .noUsableKey(count: 0)),
            (#"{"keys":[{"kty":"oct","k":"AAAA","kid":"s"}, 7]}"#, .noUsableKey(count: 2)),
            (#"{"keys":[\#(key.replacing("\"sig\"", with: "\"enc\""))]}"#, .noUsableKey(count: 1)),
            // The first key is not a point on the curve that it names. The second key is too short for RSA.
            (
                #"{"keys":[\#(key.replacing("\"P-256\"", with: "\"P-384\"")), "#
                    + #"{"kty":"RSA","n":"AQAB","e":"AQAB"}]}"#, .noUsableKey(count: 2)
            ),
        ] as [(String, JWTKeySet.Failure)] {
            #expect(throws: error, "\(set)") { try JWTKeySet(Array(set.utf8)) }
        }
        let mixed = #"{"keys":[{"kty":"oct","k":"AAAA"}, \#(key)]}"#
        #expect(try JWTKeySet(Array(mixed.utf8)).count == 1)
    }
}

@Suite struct KnownCallersTests {
    @Test func `callers are known until their tokens expire, and only so many`() {
        var known = KnownCallers(capacity: 2)
        let caller = Caller(name: "a", tenants: .all, scopes: [])
        known.remember(Digest("a"), caller, until: 10, at: 0)
        known.remember(Digest("b"), caller, until: 20, at: 0)
        #expect(known.caller(Digest("a"), at: 9) == caller)
        #expect(known.caller(Digest("a"), at: 10) == nil && known.caller(Digest("x"), at: 0) == nil)
        // The cache is full, so adding `c` evicts the expired entry `a`.
        known.remember(Digest("c"), caller, until: 20, at: 10)
        #expect(
            known.caller(Digest("b"), at: 10) != nil && known.caller(Digest("c"), at: 10) != nil
        )
        // The cache is full again and no entry has expired, so adding `d` evicts all earlier entries.
        known.remember(Digest("d"), caller, until: 20, at: 10)
        #expect(
            known.caller(Digest("b"), at: 10) == nil && known.caller(Digest("d"), at: 10) != nil
        )
    }
}

extension JWTPolicy {
    /// Accepts every issuer and every audience.
    static var open: JWTPolicy {
        var policy = JWTPolicy()
        (policy.issuer, policy.audiences) = (wildcard, [wildcard])
        return policy
    }
}
