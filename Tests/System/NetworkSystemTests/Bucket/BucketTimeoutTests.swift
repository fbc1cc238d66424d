import ClusterInterface
import SuiteScheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

/// Requests to a bucket that stalls.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct BucketTimeoutTests {
    typealias Reply = ScriptedServer.Reply

    @Test(arguments: [
        Reply.silence, .raw(Reply.head(206, size: 4, ["Content-Range: bytes 0-3/10"]) + "ab"),
    ])
    func `background work gives up a server that stalls`(reply: Reply) async throws {
        let server = try ScriptedServer(reply)
        let limits = TimeLimits(progress: .milliseconds(100))
        let client = try TestClient(endpoint: server.url, limits: limits)
        await expectError(.unavailable, saying: "was silent for") {
            _ = try await client.store.read("key", range: 0..<4, for: nil)
        }
        #expect(client.clock.waits.count == 2)
    }

    @Test func `a body that drips is given up`() async throws {
        let head = Reply.head(206, size: 60_000, ["Content-Range: bytes 0-59999/60000"])
        let server = try ScriptedServer(.drip(head))
        let limits = TimeLimits(whole: .milliseconds(100))
        let client = try TestClient(endpoint: server.url, limits: limits)
        await expectError(.unavailable, saying: "did not end within") {
            try await client.read("key", 0..<60_000)
        }
    }

    @Test func `a silent service for credentials is asked once`() async throws {
        let (bucket, issuer) = (try ScriptedServer(.range), try ScriptedServer(.silence))
        let client = try TestClient(
            endpoint: bucket.url,
            hasKeys: false,
            environment: ["AWS_CONTAINER_CREDENTIALS_FULL_URI": issuer.url + "/credentials"],
            limits: TimeLimits(connect: .seconds(600), firstByte: .milliseconds(100))
        )
        await expectError(.unavailable, saying: "was silent for") { try await client.read() }
        try await eventually { !issuer.requests.isEmpty }
        #expect(issuer.requests.count == 1 && bucket.requests.isEmpty)
    }

    @Test func `queries wait less while the bucket is silent, until it answers`() async throws {
        let server = try ScriptedServer(.silence)
        let limits = TimeLimits(firstByte: .milliseconds(1100), firstByteInSilence: .seconds(1))
        let client = try TestClient(endpoint: server.url, limits: limits)
        await expectError(.unavailable, saying: "after 1.0 seconds") { try await client.read() }
        #expect(client.clock.waits.count == 1)
        await expectError(.unavailable, saying: "no response") { try await client.read() }
        #expect(client.clock.waits.count == 1)

        server.reply(.range, .silence, .range)
        try await client.read()
        // The bucket has answered, so this read has the full timeout again and retries when the bucket is silent.
        try await client.read()
        #expect(client.clock.waits.count == 2)
    }
}
