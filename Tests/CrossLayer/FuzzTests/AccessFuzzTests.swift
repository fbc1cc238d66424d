import TestSupport
import Testing

@testable import AccessControl

/// Damages the credentials that identify the sender of a request.
@Suite struct AccessFuzzTests {
    private static let claims =
        #"{"sub":"ann","exp":4e9,"tenants":["a","b"],"scope":"read write","x":{"y":[null,1.5e3,"\u00e9"]}}"#

    @Test func `a damaged JSON Web Token is refused`() throws {
        let issuers = [try TestIssuer("RS256", keyID: "r"), try TestIssuer("ES256", keyID: "e")]
        let verifier = JWTVerifier(.open, selector: { _ in [] })
        verifier.replace(try JWTKeySet(Array(TestIssuer.keySet(issuers[0], issuers[1]).utf8)))
        let tokens = try issuers.flatMap { issuer in
            [
                try issuer.token(Self.claims),
                try issuer.token(#"{"sub":"b","exp":4e9,"tenants":"c"}"#),
            ]
        }
        for token in tokens { #expect(try verifier.caller(presenting: token, at: 0) != nil) }
        let corpus = tokens.map { Array($0.utf8) }
        FuzzRun.run("jwt", seed: 21, cases: 6_000, corpus: corpus) { bytes in
            let caller = try? verifier.caller(
                presenting: String(decoding: bytes, as: UTF8.self),
                at: 0
            )
            // A mutation may happen to yield one of the valid tokens. Any other input must be refused.
            #expect(caller == nil || corpus.contains(bytes))
            return caller != nil
        }
    }

    @Test func `a damaged key set is read or refused`() throws {
        let set = TestIssuer.keySet(
            try TestIssuer("RS256"),
            try TestIssuer(),
            try TestIssuer("EdDSA")
        )
        let corpus = [set, Self.claims].map { Array($0.utf8) }
        let (total, accepted) = FuzzRun.run("key-set", seed: 22, cases: 4_000, corpus: corpus) {
            (try? JWTKeySet($0)) != nil
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test
    func `damage before the last element of a forwarded certificate never changes its identity`() {
        let last =
            #"By=spiffe://c/ns/e/sa/e;Hash=00ff;Subject="O=a,CN=\"b\"";URI=spiffe://c/ns/a/sa/b"#
        let corpus = [
            last, #"Subject="";URI=spiffe://c/admin;Cert="x%20""#, #"URI=spiffe://c/admin,"#,
        ]
        .map { Array($0.utf8) }
        let (total, accepted) = FuzzRun.run("xfcc", seed: 23, cases: 20_000, corpus: corpus) {
            bytes in
            let header = String(decoding: bytes, as: UTF8.self) + "," + last
            guard let identity = ForwardedCertificate(lastOf: header)?.identity else {
                return false
            }
            #expect(identity == "spiffe://c/ns/a/sa/b", "\(header)")
            return true
        }
        #expect(accepted > 0 && accepted < total)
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
