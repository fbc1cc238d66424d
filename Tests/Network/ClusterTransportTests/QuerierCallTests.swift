import ClusterInterface
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

@Suite(.timeLimit(.minutes(1))) struct QuerierCallTests {
    /// Answers with a million copies of the request's first byte, or hangs until cancelled if the request is empty.
    private final class Echo: QuerierClient {
        let events = Mutex<[String]>([])

        var unreachableCause: String? { nil }

        func compute(_ part: [UInt8], for tenant: TenantID) async throws -> [UInt8] {
            events.withLock { $0.append("began") }
            defer { events.withLock { $0.append("ended") } }
            if part.isEmpty { try await hangUntilCancelled() }
            return [UInt8](repeating: part[0], count: 1_000_000)
        }
    }

    private func withClient(
        key: String,
        _ body: (RemoteQuerierClient, Echo) async throws -> Void
    ) async throws {
        let echo = Echo()
        let server = try RPCServer(
            querier: echo,
            key: "secret",
            address: "127.0.0.1:0",
            settings: Loopback.settings
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await server.run() }
            let client = try RemoteQuerierClient(
                address: try await server.listeningAddress,
                key: key,
                settings: Loopback.settings
            )
            group.addTask { await client.run() }
            try await body(client, echo)
            group.cancelAll()
        }
    }

    @Test func `a result arrives whole, in several pieces`() async throws {
        try await withClient(key: "secret") { client, _ in
            let result = try await client.compute([7], for: .anonymous)
            #expect(result.count == 1_000_000 && Set(result) == [7])
        }
    }

    @Test(arguments: ["", "secre", "secrets", "Secret"])
    func `a call without the key computes nothing`(key: String) async throws {
        try await withClient(key: key) { client, echo in
            let error = await #expect(throws: TransportError.self) {
                try await client.compute([7], for: .anonymous)
            }
            #expect(error?.description.contains("another querier") == true)
            #expect(echo.events.withLock { $0.isEmpty })
        }
    }

    @Test func `cancelling a call ends the work at the other end`() async throws {
        try await withClient(key: "secret") { client, echo in
            let call = Task { try await client.compute([], for: .anonymous) }
            try await eventually { echo.events.withLock { $0 == ["began"] } }
            call.cancel()
            try await eventually { echo.events.withLock { $0.count == 2 } }
            #expect(echo.events.withLock { $0 } == ["began", "ended"])
        }
    }
}
