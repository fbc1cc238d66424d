import AccessControl
import ConfigurationText
import Foundation
import Settings
import TestSupport
import Testing

@testable import Credentials
@testable import OutgoingHTTP

/// The authentication settings, and the requests that fetch a key set.
@Suite(
    .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"),
    .timeLimit(.minutes(2))
)
struct KeySetSourceTests {
    private static func load(_ flags: [String]) throws -> LoadedConfiguration {
        try Configuration.load(
            executable: .engram,
            arguments: ["--auth-mode=token"] + flags,
            environment: [:]
        )
    }

    @Test func `each request has the token that is in the file now`() async throws {
        let (server, folder) = (try DocumentServer("keys"), try TestAuthority())
        let file = folder.file("token")
        let source = KeySetSource(location: "http://127.0.0.1:\(server.port)/", tokenFile: file)
        for token in ["first", "second"] {
            try (token + "\n").write(toFile: file, atomically: true, encoding: .utf8)
            _ = try await source.read()
            #expect(server.lastHeaders["authorization"] == "Bearer \(token)")
        }
        try FileManager.default.removeItem(atPath: file)
        let error = await #expect(throws: KeySetUnavailable.self) { try await source.read() }
        #expect(error?.description == "\(folder.file("token")): no such file or directory")
    }

    @Test func `files that cannot be used are refused at the start`() throws {
        let folder = try TestAuthority()
        try "word".write(toFile: folder.file("word"), atomically: true, encoding: .utf8)
        let url = "--auth-jwt-key-set=https://provider.test/keys"
        let (roots, token) = (
            "--auth-jwt-key-set-trust-roots-file=", "--auth-jwt-key-set-token-file="
        )
        try KeySetWatch.check(
            Self.load([url, roots + folder.trustRoots, token + folder.file("word")])
        )
        for (flags, reason) in [
            ([url, roots + folder.file("word")], "it has no certificate in PEM"),
            ([url, token + folder.trustRoots], "a token is one line"),
            ([url, token + folder.file("missing")], "no such file"),
            ([token + folder.file("word")], "it needs a URL in auth.jwtKeySet"),
        ] {
            let error = #expect(throws: ConfigurationError.self) {
                try KeySetWatch.check(Self.load(flags))
            }
            #expect(error?.description.contains(reason) == true, "\(flags)")
        }
    }

    @Test func `a server that will refuse clients starts, and says what to set`() throws {
        let keys = ["--auth-jwt-key-set=https://provider.test/keys"]
        let tls = ["--http-tls-certificate-file=c.pem", "--http-tls-key-file=c.key"]
        let rules = ["--auth-mesh-identities=spiffe://c/a t read"]
        for (flags, advice) in [
            (keys, "until auth.jwtIssuer and auth.jwtAudience are set"),
            (keys + ["--auth-jwt-issuer=*", "--auth-jwt-audience=*"], nil),
            (rules + tls + ["--auth-mesh-proxies=127.0.0.6"], "remove http.tlsCertificateFile"),
            (rules + tls + ["--auth-mesh-proxies=10.0.0.0/8"], nil),
            (rules + ["--auth-mesh-proxies=127.0.0.6"], nil),
        ] as [([String], String?)] {
            let warnings = try Self.load(flags).warnings
            #expect(warnings.count == (advice == nil ? 0 : 1), "\(flags)")
            #expect(warnings.allSatisfy { $0.text.contains(advice ?? "") }, "\(flags)")
        }
    }

    @Test func `scopes may come from several claims, with a prefix and a suffix`() throws {
        let policy = try Self.load([
            "--auth-jwt-key-set=keys.json", "--auth-jwt-scope-claim=scp, roles",
            "--auth-jwt-scope-prefix=engram.", "--auth-jwt-scope-suffix=:metrics",
        ]).settings.auth.jwt
        #expect(policy.scopeClaims == ["scp", "roles"])
        #expect(policy.scopePrefix == "engram." && policy.scopeSuffix == ":metrics")
    }
}
