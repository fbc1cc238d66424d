import Foundation
import HummingbirdCore
import Logging
import NIOCore
import NIOEmbedded
import Scheduling
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

/// HTTP/2 without TLS, as the sidecars of a service mesh speak it.
@Suite(.timeLimit(.minutes(3))) struct HTTP2Tests {
    /// The client's connection preface, with settings that let the server send 0x7F7F7F bytes on each stream.
    private static let preface =
        "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(4, "\0\u{4}\0\u{7F}\u{7F}\u{7F}", stream: 0)
    /// The header of a GOAWAY frame, and the header of a RST_STREAM frame for stream 1.
    private static let (goAway, reset) = ("\0\0\u{8}\u{7}\0\0\0\0\0", "\0\0\u{4}\u{3}\0\0\0\0\u{1}")

    /// A frame of less than 128 bytes, all of which are ASCII.
    private static func frame(
        _ type: UInt8,
        _ payload: String,
        flags: UInt8 = 0,
        stream: UInt8 = 1
    )
        -> String
    {
        let head = [0, 0, UInt8(payload.utf8.count), type, flags, 0, 0, 0, stream]
        return String(decoding: head, as: UTF8.self) + payload
    }

    /// A whole request on the first stream.
    private static func get(_ query: String) -> String {
        head([":method", "GET", ":path", "/api/v1/query?query=\(query)"], flags: 5)
    }

    /// Headers that are not compressed.
    private static func head(_ more: [String], flags: UInt8) -> String {
        let fields = [":scheme", "http", ":authority", "x"] + more
        let block = fields.enumerated().map { index, text in
            (index % 2 == 0 ? "\0" : "") + String(UnicodeScalar(UInt8(text.utf8.count))) + text
        }
        return frame(1, block.joined(), flags: flags)
    }

    @Test func `a query ends when its client goes away`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                try await connection.send(Self.preface + Self.get("slow"))
                #expect(await server.nextEvent() == .asked)
            }
            #expect(await server.nextEvent() == .cancelled)
        }
    }

    @Test(arguments: [0, 1, 60])
    func `a long body gets a large window, which is charged`(furtherFrames: Int) async throws {
        let head = Self.head(
            [
                ":method", "POST", ":path", "/api/v1/query", "content-type",
                "application/x-www-form-urlencoded",
            ],
            flags: 4
        )
        let data = "\0@\0\0\0\0\0\0\u{1}" + String(repeating: "x", count: 16 << 10)
        let update = Self.frame(8, "\0\u{10}\0\0")
        let ledger = MemoryLedger()
        try await LoopbackServer.run(ledger: ledger) { server in
            try await server.connect { connection in
                var unsent = Self.preface + head + data + data
                if furtherFrames > 0 {
                    try await connection.send(unsent)
                    #expect(try await connection.receive(until: update).contains(update))
                    #expect(ledger.size(of: .connections) >= HTTP2Windows.streamSize)
                    unsent = String(repeating: data, count: furtherFrames)
                }
                try await connection.send(unsent + Self.frame(0, "&query=7", flags: 1))
                let received = try await connection.receive(until: #","7"]"#)
                #expect(received.contains(#","7"]"#))
            }
        }
    }

    @Test func `a client may ping often, as those of gRPC do`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect { connection in
                let ping = Self.frame(6, "12345678", stream: 0)
                try await connection.send(
                    Self.preface + String(repeating: ping, count: 10) + Self.get("7")
                )
                let received = try await connection.receive(until: #","7"]"#)
                #expect(received.ranges(of: "12345678").count == 10)
                #expect(received.contains(#","7"]"#) && !received.contains("too_many_pings"))
            }
        }
    }

    @Test func `a server that is about to stop answers, and ends the connection`() async throws {
        try await LoopbackServer.run(isStopping: true) { server in
            try await server.connect { connection in
                try await connection.send(Self.preface + Self.get("7"))
                // The server must close the connection although this client does not answer its ping.
                let received = try await connection.receive(until: "no more")
                #expect(received.contains(Self.goAway) && received.contains(#","7"]"#))
            }
        }
    }

    @Test func `every byte arrives when the server stops meanwhile`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect(receiveBuffer: 4096) { connection in
                // About 150 kB, more than the window of a new connection.
                try await connection.send(
                    Self.preface + Self.get("vector(1.2345678)%5B6000s:1s%5D")
                )
                var received = try await connection.receive(until: "resultType")
                await server.stop()
                received += try await connection.receive(until: Self.goAway)
                try await connection.send(Self.frame(8, "\0\u{7F}\0\0", stream: 0))
                received += try await connection.receive(until: "no more")
                #expect(received.contains("]]}]}}") && !received.contains(Self.reset))
            }
        }
    }

    private static func connection() throws -> EmbeddedChannel {
        let connections = NegotiatedConnections(
            protect: nil,
            http1: WatchedConnections(
                HTTP1Channel(responder: { _, _, _ in }),
                ledger: MemoryLedger(),
                isStopping: { false }
            ),
            http2: HTTP2Connections(
                responder: { _, _, _ in },
                ledger: MemoryLedger(),
                isStopping: { false }
            )
        )
        let channel = EmbeddedChannel()
        _ = connections.setup(channel: channel, logger: Logger(label: "test"))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        return channel
    }

    @Test func `the preface may come a byte at a time`() throws {
        let channel = try Self.connection()
        for byte in Self.preface.utf8 { try channel.writeInbound(ByteBuffer(bytes: [byte])) }
        let settings = try #require(try channel.readOutbound(as: ByteBuffer.self))
        #expect(settings.getInteger(at: settings.readerIndex + 3, as: UInt8.self) == 4)
        channel.pipeline.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        #expect(!channel.isActive)
        // Run the event loop so that it removes the handlers, which hold references to the channel.
        channel.embeddedEventLoop.run()
    }

    @Test(arguments: ["", "PRI * ", preface])
    func `a silent client is disconnected`(sent: String) throws {
        let channel = try Self.connection()
        if !sent.isEmpty { try channel.writeInbound(ByteBuffer(string: sent)) }
        channel.embeddedEventLoop.advanceTime(by: HTTPServer.idleTimeout - .seconds(1))
        #expect(channel.isActive)
        channel.embeddedEventLoop.advanceTime(
            by: .seconds(1) + HTTP2Close.goAwayTimeout + HTTP2Close.lingerTimeout
        )
        #expect(!channel.isActive)
    }

    @Test func `a client that begins no TLS handshake is disconnected`() throws {
        let connections = NegotiatedConnections(
            protect: { _ in },
            http1: WatchedConnections(
                HTTP1Channel(responder: { _, _, _ in }),
                ledger: MemoryLedger(),
                isStopping: { false }
            ),
            http2: HTTP2Connections(
                responder: { _, _, _ in },
                ledger: MemoryLedger(),
                isStopping: { false }
            )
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
