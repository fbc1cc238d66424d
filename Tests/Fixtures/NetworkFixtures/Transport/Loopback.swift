import ClusterInterface
import Logging
import MetricsModel
import Testing

@testable import ClusterTransport

/// Runs servers and clients inside the test's process, and stops them before each function returns.
enum Loopback {
    /// Settings under which a broken connection is noticed and made again quickly.
    static var settings: TransportSettings {
        var settings = TransportSettings()
        settings.writeTimeout = .seconds(60)
        settings.readTimeout = .seconds(60)
        settings.connectTimeout = .seconds(60)
        settings.slowAfter = .seconds(60)
        settings.keepaliveTime = .seconds(60)
        settings.shortestReconnectDelay = .milliseconds(10)
        settings.longestReconnectDelay = .milliseconds(50)
        settings.drainTimeout = .seconds(60)
        return settings
    }

    static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    /// Runs a server while the body runs, then kills it as a crash would.
    static func withServer(
        _ ingester: any IngesterClient,
        admission: (any CallAdmission)? = nil,
        address: String = "127.0.0.1:0",
        settings: TransportSettings = settings,
        _ body: (_ server: IngesterServer, _ address: String) async throws -> Void
    ) async throws {
        let server = try IngesterServer(
            ingester: ingester,
            admission: admission,
            address: address,
            settings: settings
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            try await body(server, try await server.listeningAddress)
            group.cancelAll()
        }
    }

    /// Runs a client while the body runs.
    static func withClient(
        of address: String,
        identity: IngesterIdentity? = nil,
        settings: TransportSettings = settings,
        _ body: (RemoteIngesterClient) async throws -> Void
    ) async throws {
        let client = try RemoteIngesterClient(
            address: address,
            identity: identity,
            settings: settings,
            logger: logger
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { await client.run() }
            try await body(client)
            client.shutdown()
            try await group.waitForAll()
        }
    }

    /// Runs a server and its client while the body runs.
    static func withPair(
        _ ingester: any IngesterClient,
        settings: TransportSettings = settings,
        _ body: (RemoteIngesterClient, IngesterServer) async throws -> Void
    ) async throws {
        try await withServer(ingester, settings: settings) { server, address in
            try await withClient(of: address, settings: settings) { client in
                try await body(client, server)
            }
        }
    }

    /// Expects that reads and writes to an address fail, and that the read error mentions `cause`.
    static func expectUnavailable(
        at address: String,
        _ settings: TransportSettings = settings,
        because cause: String
    ) async throws {
        try await withClient(of: address, settings: settings) { client in
            await #expect {
                try await client.labelNames(.everything(of: .anonymous))
            } throws: { error in
                guard case TransportError.unavailable(address, let text) = error else {
                    return false
                }
                return text.contains(cause)
            }
            await #expect(throws: TransportError.self) {
                try await client.write(.steady(tenant: .anonymous, rows: 1))
            }
        }
    }
}
