import NIOCore
import NIOPosix
import Synchronization
import Testing

/// A server that sends the next scripted response after each read, and records what it receives.
final class ScriptedPeer: Sendable {
    private let received = Mutex("")

    /// Serves one connection while `body` runs; `body` gets the server's port.
    func run(_ answers: [String], _ body: (Int) async throws -> Void) async throws {
        let server = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .bind(host: "127.0.0.1", port: 0) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
                        wrappingChannelSynchronously: channel
                    )
                }
            }
        let port = try #require(server.channel.localAddress?.port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await self.serve(server, answers) }
            try await body(port)
            group.cancelAll()
        }
    }

    var text: String { received.withLock(\.self) }

    private func serve(
        _ server: NIOAsyncChannel<NIOAsyncChannel<ByteBuffer, ByteBuffer>, Never>,
        _ answers: [String]
    ) async throws {
        try await server.executeThenClose { clients in
            for try await client in clients {
                try await client.executeThenClose { inbound, outbound in
                    var left = answers[...]
                    for try await part in inbound {
                        self.received.withLock { $0 += String(buffer: part) }
                        guard let answer = left.popFirst() else { return }
                        try await outbound.write(ByteBuffer(string: answer))
                    }
                }
            }
        }
    }
}
