import NIOCore
import NIOEmbedded
import Testing

@testable import PrometheusAPI

@Suite struct StalledResponsesTests {
    @Test func `a slow client stays connected until it stops reading`() throws {
        let channel = EmbeddedChannel(handler: StalledResponses())
        channel.connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: 1), promise: nil)
        for isWritable in [false, true, true, false, true, false] {
            channel.isWritable = isWritable
            channel.pipeline.fireChannelWritabilityChanged()
            channel.embeddedEventLoop.advanceTime(by: StalledResponses.timeout - .seconds(1))
            #expect(channel.isActive)
        }
        channel.embeddedEventLoop.advanceTime(by: .seconds(1))
        #expect(!channel.isActive)
    }
}
