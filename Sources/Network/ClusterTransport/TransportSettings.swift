internal import ClusterInterface
internal import NIOCore
internal import NIOHTTP2

/// Limits and timeouts of the calls between Engram's processes, for clients and servers.
package struct TransportSettings: Sendable, Equatable {
    /// Maximum duration of a write, from the call to its response.
    package var writeTimeout: Duration = .seconds(10)
    /// Maximum duration of a read, from the call to the last piece of its response.
    package var readTimeout: Duration = .seconds(120)
    /// The time that the oldest pending write may wait for its response before new writes are refused at once.
    ///
    /// While the server still answers other writes, only the tenants that have an overdue write are refused. The
    /// default is longer than a write to a busy disk takes, and short enough that few writes pile up in the meantime.
    package var slowAfter: Duration = .seconds(2)
    /// Maximum number of writes of one client that wait for a response; further writes are refused at once.
    ///
    /// A distributor has its own limit on background writes, which continue after their request was answered. This
    /// default is lower than the distributor's limit, so that the writes to one slow ingester cannot use up that limit.
    package var maximumPendingWrites = 512
    /// Maximum total size in bytes of one client's writes that wait for a response; further writes are refused at once.
    ///
    /// It also limits the bytes of one stream that a server processes at the same time.
    package var maximumPendingBytes = 64 << 20
    /// Maximum size of a message in bytes, for clients and servers.
    package var maximumMessageSize = 16 << 20
    /// Maximum size of the response to a read in bytes, for all pieces together.
    package var maximumAnswerSize = 512 << 20
    /// The HTTP/2 flow-control window of a response in bytes.
    ///
    /// A call can buffer up to twice this size, because its inbox holds received messages in addition to the window.
    package var answerWindowSize = TransportSettings.windowSize
    /// The approximate size in bytes of the pieces into which a long response is split.
    package var pieceSize = 512 << 10
    /// Maximum number of writes of one stream that a server processes at the same time.
    package var maximumConcurrentWrites = 64
    /// Maximum number of calls of one connection at the same time.
    package var maximumConcurrentCalls = 256
    /// The number of calls after which a client replaces its connection.
    ///
    /// Each call uses up one of the 2^30 stream IDs of a client, and SwiftNIO traps when they run out.
    var callsPerConnection = 1 << 29
    /// Maximum number of connections that a server has open; further clients wait.
    package var maximumConnections = Int.max
    /// The timeout for connecting to one address; the same timeout then applies to the server's first response.
    var connectTimeout: Duration = .seconds(10)
    /// The wait before the first attempt to replace a broken connection; it doubles up to ``longestReconnectDelay``.
    package var shortestReconnectDelay: Duration = .milliseconds(50)
    /// The longest wait between attempts to replace a broken connection.
    package var longestReconnectDelay: Duration = .milliseconds(500)
    /// The idle time after which a process checks whether its peer is alive.
    ///
    /// If the peer does not answer within a further `keepaliveTime / 2`, the connection counts as broken.
    package var keepaliveTime: Duration = .seconds(10)
    /// How long running calls may continue after a server was told to stop.
    package var drainTimeout: Duration = .seconds(30)
    /// Whether this process writes samples from clients; false if it writes only samples that it has produced itself.
    ///
    /// The value is sent once as a header of the push stream. It is not a flag of each batch, because earlier versions
    /// would reject an unknown flag.
    package var writesForClients = true
    /// How the calls are protected.
    package var security = TransportSecurity.plaintextOnLoopback

    package init() {}

    /// The HTTP/2 frame size in bytes; it and `windowSize` are both larger than the defaults of HTTP/2.
    ///
    /// With the default frame size of 16 KiB, TLS is 10 to 20 times slower. With the default window of 64 KiB, the
    /// sender of any larger message has to wait for the receiver.
    static let frameSize = 1 << 20
    static let windowSize = 8 << 20
    /// The number of calls that a client may cancel in a second without losing its connection.
    private static let maximumResetsPerSecond = 8192
    /// The number of cancelled calls whose late frames are ignored.
    private static let rememberedResets = 2048

    /// A buffer allocator that lets one socket read hold a whole frame, which avoids assembling it from many buffers.
    static var receiving: some RecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 1 << 10, initial: 4 << 10, maximum: frameSize)
    }

    /// The limits that both ends of a connection tell each other.
    ///
    /// - Parameters:
    ///   - more: An additional setting that only this end sends.
    ///   - window: The flow-control window: how many bytes one call may receive before its task has to read them.
    func http2(_ more: HTTP2Setting, window: Int = windowSize) -> NIOHTTP2Handler.Configuration {
        var configuration = NIOHTTP2Handler.Configuration()
        configuration.connection.initialSettings = [
            more,
            HTTP2Setting(parameter: .initialWindowSize, value: window),
            HTTP2Setting(parameter: .maxFrameSize, value: Self.frameSize),
            HTTP2Setting(parameter: .maxHeaderListSize, value: 16 << 10),
        ]
        configuration.connection.targetWindowSize = Self.windowSize
        configuration.stream.targetWindowSize = window
        // Queriers routinely cancel their reads from the slowest replica, and each cancellation resets a stream. By
        // default, SwiftNIO closes the connection after 200 resets in 30 s. It also closes the connection if a frame
        // arrives for a reset stream that is not among the last 32.
        configuration.stream.streamResetFrameRateLimit.maximumCount = Self.maximumResetsPerSecond
        configuration.stream.streamResetFrameRateLimit.windowLength = .seconds(1)
        configuration.connection.maximumRecentlyResetStreams = Self.rememberedResets
        return configuration
    }
}

extension TransportSettings {
    /// The wait before the next attempt to connect.
    ///
    /// The wait is randomised so that the clients of a server, which all lose their connections together, do not all
    /// reconnect at the same moment.
    func reconnectDelay(afterFailures failures: Int) -> Duration {
        Backoff(first: shortestReconnectDelay, longest: longestReconnectDelay)
            .wait(afterFailures: failures, jitter: .random(in: 0.5...1))
    }
}
