import ClusterTransport
import Foundation
import HummingbirdCore
import Logging
import NIOCore
import NIOEmbedded
import TestSupport
import Testing

@testable import PrometheusAPI

/// Connections with TLS.
@Suite(.enabled(if: TestAuthority.unavailableReason == nil), .timeLimit(.minutes(1)))
struct SecureConnectionTests {
    @Test(arguments: ["--http1.1", "--http2"])
    func `a query ends when its client gives up`(version: String) async throws {
        let authority = try TestAuthority()
        let issued = try authority.issue("engram")
        let identity = try TransportIdentity(
            IdentityFiles(certificate: issued.certificate, key: issued.key, trustRoots: nil),
            for: .http,
            now: Int64(Date().timeIntervalSince1970 * 1000)
        )
        try await LoopbackServer.run(protect: identity.protectAccepted) { server in
            let url = "https://127.0.0.1:\(server.port)/api/v1/query?query=slow"
            #expect(throws: (any Error).self) {
                try Command.run(
                    ["curl", "-sS", version, "--max-time", "1"]
                        + ["--cacert", authority.trustRoots, url]
                )
            }
            #expect(await server.nextEvent() == .asked)
            #expect(await server.nextEvent() == .cancelled)
        }
    }

    @Test func `a client that sends nothing is disconnected`() throws {
        let connections = NegotiatedConnections(
            protect: { _ in },
            http1: WatchedConnections(
                HTTP1Channel(responder: { _, _, _ in }),
                isStopping: { false }
            ),
            http2: HTTP2Connections(responder: { _, _, _ in }, isStopping: { false })
        )
        let channel = EmbeddedChannel()
        _ = connections.setup(channel: channel, logger: Logger(label: "test"))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        channel.embeddedEventLoop.advanceTime(by: .seconds(9))
        #expect(channel.isActive)
        channel.embeddedEventLoop.advanceTime(by: .seconds(1))
        #expect(!channel.isActive)
    }
}
