internal import MetricsModel
internal import NIOCore
internal import NIOHTTP1
internal import Scheduling

/// Charges for what a connection holds before the tenant of its request is known.
///
/// That is the read buffer, and the bytes that no handler has yet: the head of a request, a frame of HTTP/2, or requests
/// behind the one that is answered. Small amounts of both are covered by the limit on connections.
final class ConnectionMemory: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// The size of the read buffer of every connection, and of a frame or a record of TLS.
    private static let smallSize = 16 << 10
    /// The buffer size at which a typical write request is read at once and need not be copied.
    private static let largeSize = 256 << 10

    private let ledger: MemoryLedger
    private let isHTTP1: Bool
    private let waiting: MemoryClaim
    private var waitingCount = 0
    /// Holds the large read buffer; nil while the connection has a small one.
    private var buffer: MemoryClaim?
    private var wantsLargeBuffer = false
    private var isRefused = false
    /// Whether the decoder has passed on a large amount at once; the charge for it stays until the connection ends.
    private(set) var hasLargeDecoder = false

    init(_ ledger: MemoryLedger, isHTTP1: Bool) {
        self.ledger = ledger
        self.isHTTP1 = isHTTP1
        waiting = ledger.claim(of: .anonymous, for: .connections)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        Self.setBuffers(of: context.channel, to: 2 << 10...Self.smallSize)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        waiting.add(-waiting.size)
        buffer = nil
    }

    /// Notes that the handlers of requests have all that was read.
    func notePassedOn() {
        waitingCount = 0
        hasLargeDecoder = waiting.size > 0
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isRefused else { return }
        let count = unwrapInboundIn(data).readableBytes
        if buffer == nil, count >= Self.smallSize { wantsLargeBuffer = true }
        waitingCount += count
        context.fireChannelRead(data)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        // The streams of HTTP/2 get their frames only now.
        context.fireChannelReadComplete()
        guard !isRefused else { return }
        if waitingCount > Self.smallSize + 1024 {
            // The buffer of the decoder doubles, and a finished field is copied.
            do { try waiting.cover(3 * waitingCount) } catch { refuse(error, context) }
        } else if exchange(&wantsLargeBuffer, with: false) {
            enlargeBuffer(of: context.channel)
        }
    }

    private func refuse(_ shortage: MemoryShortage, _ context: ChannelHandlerContext) {
        isRefused = true
        guard isHTTP1 else { return context.close(promise: nil) }
        // The framework answers only the errors of its decoder; ``UnreadableRequests`` replaces the answer.
        context.fireUserInboundEventTriggered(shortage)
        context.fireErrorCaught(HTTPParserError.headerOverflow)
    }

    private func enlargeBuffer(of channel: any Channel) {
        // Large buffers are only an optimization, so they leave half of the limit for long request heads.
        guard ledger.size(of: .connections) < ledger.limit(of: .connections) / 2 else { return }
        buffer = ledger.claim(of: .anonymous, for: .connections)
        // A second buffer is made while a handler still has the first.
        buffer?.add(2 * Self.largeSize)
        Self.setBuffers(of: channel, to: Self.smallSize...Self.largeSize)
    }

    private static func setBuffers(of channel: any Channel, to sizes: ClosedRange<Int>) {
        let buffers = AdaptiveRecvByteBufferAllocator(
            minimum: sizes.lowerBound,
            initial: sizes.lowerBound,
            maximum: sizes.upperBound
        )
        // This fails only for a closed connection.
        try? channel.syncOptions?.setOption(.recvAllocator, value: buffers)
    }
}

/// Tells the ``ConnectionMemory`` of HTTP/1 when a handler has what was read.
final class RequestProgress: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart

    private let memory: ConnectionMemory
    /// Requests that have a head, and whose response has not ended; all but the first one wait.
    private var openRequests = 0

    init(_ memory: ConnectionMemory) { self.memory = memory }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .head = unwrapInboundIn(data) { openRequests += 1 }
        if openRequests <= 1 { memory.notePassedOn() }
        context.fireChannelRead(data)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        if case .end = unwrapOutboundIn(data), openRequests > 0 {
            openRequests -= 1
            if openRequests == 1 { memory.notePassedOn() }
        }
        context.write(data, promise: promise)
    }
}
