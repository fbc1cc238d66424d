import ClusterInterface
import MetricsModel
import NIOCore
import NIOHTTP2
import NIOPosix
import Synchronization
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

/// What becomes of calls if the other end, or the network, does not do what it should.
@Suite(.timeLimit(.minutes(3))) struct CallFaultTests {
    private static let request = SelectRequest.everything(of: .anonymous)
    private static let names = ListMessage(["a"]).encoded()

    private static func server(
        _ ending: @escaping @Sendable (IngesterMethod) -> ForeignServer.Ending
    ) -> ForeignServer {
        ForeignServer(
            methods: [.labelNames: { _ in [names] }, .write: { _ in [] }],
            ending: ending
        )
    }

    @Test func `a server that speaks HTTP 1 is no ingester`() async throws {
        let refusal = Array("HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n".utf8)
        try await RawServer.run(answering: refusal) { address in
            try await Loopback.expectUnavailable(at: address, because: "HTTP/2")
        }
    }

    @Test func `an answer without a status is no answer`() async throws {
        try await Self.server { _ in .noStatus }.run { address in
            try await Loopback.withClient(of: address) { client in
                await #expect {
                    try await client.labelNames(Self.request)
                } throws: { error in
                    "\(error)".contains("without a status")
                }
            }
        }
    }

    @Test func `a read that the server has reset fails`() async throws {
        try await Self.server { _ in .reset(.internalError) }.run { address in
            try await Loopback.withClient(of: address) { client in
                await #expect(throws: TransportError.self) {
                    try await client.labelNames(Self.request)
                }
            }
        }
    }

    @Test(arguments: [false, true])
    func `a read that the server has not begun is made again`(endsConnection: Bool) async throws {
        let count = Mutex(0)
        let server = Self.server { method in
            guard method == .labelNames,
                count.withLock({
                    $0 += 1
                    return $0
                }) == 1
            else { return .success }
            return endsConnection ? .excluded : .reset(.refusedStream)
        }
        try await server.run { address in
            try await Loopback.withClient(of: address) { client in
                try await #expect(client.labelNames(Self.request) == ["a"])
            }
        }
        #expect(count.withLock { $0 } == 2)
    }

    @Test func `a server that refuses every time is not asked for ever`() async throws {
        let count = Mutex(0)
        let server = Self.server { method in
            if method == .labelNames { count.withLock { $0 += 1 } }
            return .reset(.refusedStream)
        }
        try await server.run { address in
            try await Loopback.withClient(of: address) { client in
                await #expect(throws: TransportError.self) {
                    try await client.labelNames(Self.request)
                }
            }
        }
        #expect(count.withLock { $0 } == 5)
    }

    @Test func `the ping of the other end is answered`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let port = try #require(Int(address.split(separator: ":")[1]))
            let connection = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .connect(host: "127.0.0.1", port: port) { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
                            wrappingChannelSynchronously: channel
                        )
                    }
                }
            try await connection.executeThenClose { inbound, outbound in
                let settings: [UInt8] = [0, 0, 0, 4, 0, 0, 0, 0, 0]
                let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)
                try await outbound.write(ByteBuffer(bytes: preface + settings))
                try await outbound.write(RawFrame.ping)
                var answer = Array(RawFrame.ping.readableBytesView)
                // The flag ACK.
                answer[4] = 1
                var received: [UInt8] = []
                for try await bytes in inbound {
                    received += bytes.readableBytesView
                    if received.suffix(answer.count) == answer[...] { return }
                }
                Issue.record("the connection was closed: \(received)")
            }
        }
    }

    @Test func `reads beyond the limit of the server are all answered`() async throws {
        let series = [SelectedSeries.numbered(1)]
        let ingester = FakeIngester(select: { _ in
            await Task.yield()
            return series
        })
        var settings = Loopback.settings
        settings.maximumConcurrentCalls = 10
        try await Loopback.withPair(ingester, settings: settings) { client, _ in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for _ in 0..<200 {
                    group.addTask { try await #expect(client.select(Self.request) == series) }
                }
                try await group.waitForAll()
            }
        }
    }

    @Test func `a name is looked up and its addresses are tried in turn`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let port = address.split(separator: ":")[1]
            try await Loopback.withClient(of: "localhost:\(port)") { client in
                _ = try await client.write(.steady(tenant: .anonymous, rows: 1))
            }
        }
    }

    @Test func `a message larger than the server allows ends the stream and says so`() async throws
    {
        var small = Loopback.settings
        small.maximumMessageSize = 1000
        try await Loopback.withServer(FakeIngester(), settings: small) { _, address in
            let message = [UInt8](repeating: 0, count: 1001)
            let path = IngesterMethod.write.path
            let answer = try await ForeignClient.call(path, [message], at: address)
            #expect(answer.status == CallError.Code.resourceExhausted.rawValue)
        }
    }
}
