import AccessControl
import Foundation
import Logging
import ServiceLifecycle
import SuiteScheduling
import Telemetry
import TestSupport
import Testing

@testable import Credentials
@testable import OutgoingHTTP

/// The keys for JSON Web Tokens while the process runs.
@Suite(.sideBySide, .timeLimit(.minutes(2))) struct KeySetWatchTests {
    private static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    private static func token(_ issuer: TestIssuer) throws -> String {
        try issuer.token(#"{"sub":"ann","exp":4e9,"tenants":"a"}"#)
    }

    /// Runs the watch during the body.
    private static func run(
        _ location: String,
        _ pace: KeySetWatch.Pace,
        _ body: (KeySetWatch) async throws -> Void
    ) async throws {
        let watch = KeySetWatch(
            .open,
            source: KeySetSource(location: location),
            pace: pace,
            logger: logger
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await watch.run() }
            defer { group.cancelAll() }
            try await body(watch)
        }
    }

    private static func isAccepted(_ token: String, by watch: KeySetWatch) -> Bool {
        (try? watch.verifier.caller(presenting: token, at: 0)) != nil
    }

    private static func wait(_ condition: () -> Bool) async throws {
        while !condition() { try await Task.sleep(for: .milliseconds(10)) }
    }

    @Test func `an unknown key makes it read the URL again, but not too often`() async throws {
        let (old, new) = (try TestIssuer(keyID: "old"), try TestIssuer(keyID: "new"))
        let server = try DocumentServer(TestIssuer.keySet(old))
        let (first, second) = (try Self.token(old), try Self.token(new))
        // No regular read comes during the test.
        let pace = KeySetWatch.Pace(interval: .seconds(1000), pause: .milliseconds(300))
        try await Self.run("http://127.0.0.1:\(server.port)/keys", pace) { watch in
            try await Self.wait { Self.isAccepted(first, by: watch) }
            #expect(server.requests == 1)
            let start = ContinuousClock.now
            server.answer(TestIssuer.keySet(old, new))
            try await Self.wait { Self.isAccepted(second, by: watch) }
            #expect(Self.isAccepted(first, by: watch))

            let foreign = try Self.token(TestIssuer(keyID: "foreign"))
            try await Self.wait {
                _ = Self.isAccepted(foreign, by: watch)
                return server.requests > 4
            }
            #expect(ContinuousClock.now - start >= pace.pause * 3)
        }
    }

    @Test func `the last good keys stay in force while the source fails`() async throws {
        let (old, new) = (try TestIssuer(keyID: "old"), try TestIssuer(keyID: "new"))
        let server = try DocumentServer(TestIssuer.keySet(old))
        let (first, second) = (try Self.token(old), try Self.token(new))
        let pace = KeySetWatch.Pace(interval: .seconds(1000), pause: .milliseconds(20))
        try await Self.run("http://127.0.0.1:\(server.port)/keys", pace) { watch in
            try await Self.wait { Self.isAccepted(first, by: watch) }
            for (body, status) in [
                ("busy", 503), ("<html>", 200), (#"{"keys":[]}"#, 200),
                (TestIssuer.keySet(new), 302), (String(repeating: " ", count: 2 << 20), 200),
            ] {
                server.answer(body, status: status)
                let before = server.requests
                _ = Self.isAccepted(second, by: watch)
                // A failed read is retried even if no further token triggers it.
                try await Self.wait { server.requests > before + 2 }
                #expect(Self.isAccepted(first, by: watch), "\(status)")
                #expect(!Self.isAccepted(second, by: watch), "\(status)")
            }
            server.answer(TestIssuer.keySet(new))
            try await Self.wait { Self.isAccepted(second, by: watch) }
            #expect(!Self.isAccepted(first, by: watch))
        }
    }

    @Test func `a provider that stalls is given up, and asked again`() async throws {
        let server = try StallingServer()
        var source = KeySetSource(location: "http://127.0.0.1:\(server.port)/keys")
        source.requests = OutgoingRequests(silenceLimit: .milliseconds(200))
        let pace = KeySetWatch.Pace(interval: .seconds(1000), pause: .milliseconds(20))
        let watch = KeySetWatch(.open, source: source, pace: pace, logger: Self.logger)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await watch.run() }
            defer { group.cancelAll() }
            try await Self.wait { server.requests > 2 }
        }
        #expect(throws: AccessRefusal.notReady) {
            try watch.verifier.caller(presenting: "a.b.c", at: 0)
        }
    }

    @Test(arguments: [true, false])
    func `a process is ready once the first read has ended, even if it failed`(
        succeeds: Bool
    ) async throws {
        let issuer = try TestIssuer(keyID: "old")
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-keys-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: file) }
        if succeeds {
            try TestIssuer.keySet(issuer).write(to: file, atomically: true, encoding: .utf8)
        }
        let source = KeySetSource(location: file.path)
        let watch = KeySetWatch(.open, source: source, logger: Self.logger)
        let readiness = Readiness()
        watch.holdUntilFirstRead(readiness)
        #expect(readiness.report().body == "keys: reading the keys for JSON Web Tokens\n")
        await watch.prepare()
        #expect(readiness.isReady)
        let token = try Self.token(issuer)
        #expect(Self.isAccepted(token, by: watch) == succeeds)
    }

    @Test func `a file is in force at once, and a changed one soon`() async throws {
        let (old, new) = (try TestIssuer(keyID: "old"), try TestIssuer(keyID: "new"))
        let (first, second) = (try Self.token(old), try Self.token(new))
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-keys-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: file) }
        try TestIssuer.keySet(old).write(to: file, atomically: true, encoding: .utf8)
        let pace = KeySetWatch.Pace(interval: .milliseconds(20), pause: .milliseconds(1))
        try await Self.run(file.path, pace) { watch in
            await watch.prepare()
            #expect(Self.isAccepted(first, by: watch))
            try TestIssuer.keySet(new).write(to: file, atomically: true, encoding: .utf8)
            try await Self.wait { Self.isAccepted(second, by: watch) }
        }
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
