import NIOCore
import NIOEmbedded
import Testing

@testable import ClusterTransport

@Suite struct KeepaliveTests {
    private static func at(_ seconds: Int64) -> NIODeadline {
        .uptimeNanoseconds(0) + .seconds(seconds)
    }

    @Test func `a silent end is asked after ten seconds and given up after fifteen`() {
        var keepalive = Keepalive(time: .seconds(10))
        keepalive.heard(at: Self.at(0))
        let steps = [0, 10, 15].map { keepalive.next(at: Self.at($0)) }
        #expect(steps == [.wait(until: Self.at(10)), .ping(until: Self.at(15)), .giveUp])
    }

    @Test func `whatever is received shows that the other end is alive`() {
        var keepalive = Keepalive(time: .seconds(10))
        keepalive.heard(at: Self.at(7))
        var steps = [10, 17].map { keepalive.next(at: Self.at($0)) }
        #expect(steps == [.wait(until: Self.at(17)), .ping(until: Self.at(22))])
        keepalive.heard(at: Self.at(18))
        steps = [keepalive.next(at: Self.at(22))]
        #expect(steps == [.wait(until: Self.at(28))])
    }

    /// Earlier versions close a connection whose pings come faster than every five seconds.
    @Test func `pings are ten seconds apart`() {
        var keepalive = Keepalive(time: .seconds(10))
        keepalive.heard(at: Self.at(0))
        var pings: [NIODeadline] = []
        var now = Self.at(0)
        while now < Self.at(100) {
            switch keepalive.next(at: now) {
            case .wait(let deadline): now = deadline
            case .ping(let deadline):
                pings.append(now)
                keepalive.heard(at: now)
                now = deadline
            case .giveUp: Issue.record("given up at \(now)")
            }
        }
        #expect(pings.count > 5)
        for (ping, next) in zip(pings, pings.dropFirst()) { #expect(next - ping >= .seconds(10)) }
    }

    @Test func `a connection is closed only if its pings are not answered`() throws {
        let channel = EmbeddedChannel(handler: KeepaliveHandler(time: .seconds(10)))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 1)).wait()
        for _ in 0..<3 {
            channel.embeddedEventLoop.advanceTime(by: .seconds(10))
            let ping = try channel.readOutbound(as: ByteBuffer.self)
            #expect(ping == RawFrame.ping)
            channel.embeddedEventLoop.advanceTime(by: .seconds(4))
            try channel.writeInbound(ByteBuffer(bytes: [1]))
        }
        try channel.throwIfErrorCaught()
        channel.embeddedEventLoop.advanceTime(by: .seconds(16))
        #expect(throws: KeepaliveError.self) { try channel.throwIfErrorCaught() }
        _ = try channel.finish()
    }
}
