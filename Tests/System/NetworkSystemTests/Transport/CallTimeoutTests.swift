import ClusterInterface
import MetricsModel
import NIOCore
import SuiteScheduling
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

/// Calls between processes whose other end falls silent.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct CallTimeoutTests {
    @Test func `a server that accepts and says nothing is given up`() async throws {
        var settings = Loopback.settings
        // A busy machine needs some time to connect.
        settings.connectTimeout = .seconds(2)
        try await RawServer.run(answering: []) { address in
            try await Loopback.expectUnavailable(
                at: address,
                settings,
                because: "did not answer in HTTP/2"
            )
        }
    }

    @Test func `a server that has fallen silent is noticed`() async throws {
        var settings = Loopback.settings
        settings.keepaliveTime = .milliseconds(100)
        let server = ForeignServer(
            methods: [.labelNames: { _ in [ListMessage(["a"]).encoded()] }, .write: { _ in [] }],
            ending: { _ in .silence }
        )
        try await server.run { address in
            try await Loopback.withClient(of: address, settings: settings) { client in
                await #expect(throws: TransportError.self) {
                    try await client.labelNames(.everything(of: .anonymous))
                }
            }
        }
    }

    @Test func `the work for a client that has fallen silent ends`() async throws {
        var settings = Loopback.settings
        // The write has to start before the silence is noticed, also on a busy machine.
        settings.keepaliveTime = .seconds(2)
        let cancelled = Event()
        let ingester = FakeIngester(write: { _ in
            defer { cancelled.signal() }
            try await Task.sleep(for: .seconds(3600))
            return WriteAnswer()
        })
        try await Loopback.withServer(ingester, settings: settings) { _, address in
            let push = PushMessage(sequence: 1, batch: .steady(tenant: .anonymous, rows: 1))
            let path = IngesterMethod.write.path
            let connection = try await ForeignClient.fallSilent(
                path,
                after: push.encoded(),
                at: address
            )
            await cancelled.wait()
            try? await connection.close()
        }
    }

    @Test func `a client can stop while the server takes nothing`() async throws {
        var settings = Loopback.settings
        settings.writeTimeout = .milliseconds(100)
        let server = ForeignServer(methods: [.write: { _ in [] }], takesNothing: true)
        try await server.run { address in
            try await Loopback.withClient(of: address, settings: settings) { client in
                // The write is larger than the HTTP/2 flow-control window, so it cannot be sent in full.
                await #expect(throws: TransportError.self) {
                    try await client.write(.steady(tenant: .anonymous, rows: 20_000))
                }
            }
        }
    }

    @Test func `a server that stops does not wait for ever`() async throws {
        var settings = Loopback.settings
        settings.drainTimeout = .milliseconds(100)
        let writing = Event()
        let ingester = FakeIngester(write: { _ in
            writing.signal()
            try await Task.sleep(for: .seconds(3600))
            return WriteAnswer()
        })
        let server = try IngesterServer(
            ingester: ingester,
            address: "127.0.0.1:0",
            settings: settings
        )
        try await withThrowingTaskGroup(of: Void.self) { servers in
            servers.addTask { try await server.run() }
            try await Loopback.withClient(of: try await server.listeningAddress) { client in
                let answer = Task { try await client.write(.steady(tenant: .anonymous, rows: 5)) }
                await writing.wait()
                server.beginGracefulShutdown()
                try await servers.waitForAll()
                await #expect(throws: TransportError.self) { try await answer.value }
            }
        }
    }
}
