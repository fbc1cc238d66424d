import ClusterInterface
import MetricsModel
import NIOCore
import NIOHPACK
import TestSupport
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

@Suite(.timeLimit(.minutes(3))) struct ClientConnectionTests {
    private static var settings: TransportSettings {
        var settings = Loopback.settings
        settings.callsPerConnection = 3
        return settings
    }

    @Test func `a connection retires before its stream IDs run out`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let port = try #require(address.split(separator: ":").last.flatMap { Int($0) })
            let connection = ClientConnection(settings: Self.settings)
            try await connection.open(
                to: SocketAddress(ipAddress: "127.0.0.1", port: port),
                host: nil
            )
            let headers = CallHeaders.request(
                path: "/none",
                authority: address,
                hasTLS: false,
                timeout: nil,
                custom: [:]
            )
            for count in 1...3 {
                try await connection.call(headers, nil, timeout: nil) { _ in }
                #expect(connection.retired.isSet == (count == 3))
            }
            // This returns once the connection has closed itself.
            await connection.run()
        }
    }

    @Test func `no call fails while connections are replaced`() async throws {
        let (started, gate) = (Event(), Gate())
        let ingester = FakeIngester(write: { _ in
            started.signal()
            await gate.wait()
            return WriteAnswer()
        })
        try await Loopback.withPair(ingester, settings: Self.settings) { client, _ in
            let write = Task { try await client.write(.steady(tenant: .anonymous, rows: 1)) }
            await started.wait()
            for _ in 0..<20 { _ = try await client.select(.everything(of: .anonymous)) }
            gate.open()
            _ = try await write.value
        }
    }
}
