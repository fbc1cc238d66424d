import AccessControl
import ConfigurationText
import Settings
import SuiteScheduling
import TestSupport
import Testing

@testable import Credentials
@testable import OutgoingHTTP

/// A key set that `openssl` serves over TLS.
@Suite(
    .sideBySide,
    .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"),
    .timeLimit(.minutes(2))
)
struct KeySetAuthorityTests {
    @Test func `a private authority is trusted if its file is named`() async throws {
        let server = try await HTTPSFileServer("keys")
        let url = "--auth-jwt-key-set=\(server.url)"
        await #expect(throws: OutgoingRequests.Failure.self) {
            try await read([url])
        }
        let roots = "--auth-jwt-key-set-trust-roots-file=\(server.authority.trustRoots)"
        let keys = try await read([url, roots])
        #expect(keys == Array("keys".utf8))
    }

    private func read(_ flags: [String]) async throws -> [UInt8] {
        let loaded = try Configuration.load(
            executable: .engram,
            arguments: ["--auth-mode=token"] + flags,
            environment: [:]
        )
        return try await KeySetSource(loaded.settings.auth).read()
    }
}
