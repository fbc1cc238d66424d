internal import MetricsModel
internal import NIOCore
internal import NIOHTTP1
internal import Scheduling

/// Charges for the memory that a connection uses before the tenant of its request is known.
///
/// This memory is the read buffer, plus the received bytes that have not reached a request handler yet: the head of a
/// request, an HTTP/2 frame, or pipelined requests. Small amounts are not charged, because the limit on the number of
/// connections bounds them.
final class ConnectionMemory: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// The size in bytes of the small read buffer, which equals the size of an HTTP/2 frame or a TLS record.
    private static let smallSize = 16 << 10
    /// The size in bytes of the large read buffer, which holds a typical write request whole and so avoids a copy.
    private static let largeSize = 256 << 10

    private let ledger: MemoryLedger
    private let isHTTP1: Bool
    private let waiting: MemoryClaim
    private var waitingCount = 0
    /// The memory claim for the large read buffer; nil while the connection has a small one.
    private var buffer: MemoryClaim?
    private var wantsLargeBuffer = false
    private var isRefused = false
    /// Whether the HTTP decoder's buffer has grown large.
    ///
    /// That buffer never shrinks, so it stays charged until the connection ends.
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

    /// Records that all bytes read so far have reached the request handlers.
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
        // Forward the event first, because HTTP/2 streams get their frames only when a read completes.
        context.fireChannelReadComplete()
        guard !isRefused else { return }
        if waitingCount > Self.smallSize + 1024 {
            // Charge three times the size: the decoder's buffer grows by doubling, and a finished header is copied.
            do { try waiting.cover(3 * waitingCount) } catch { refuse(error, context) }
        } else if exchange(&wantsLargeBuffer, with: false) {
            enlargeBuffer(of: context.channel)
        }
    }

    private func refuse(_ shortage: MemoryShortage, _ context: ChannelHandlerContext) {
        isRefused = true
        guard isHTTP1 else { return context.close(promise: nil) }
        // Hummingbird sends an error response only for parser errors, so raise a parser error. ``UnreadableRequests``
        // then replaces the response with one that reports the memory shortage.
        context.fireUserInboundEventTriggered(shortage)
        context.fireErrorCaught(HTTPParserError.headerOverflow)
    }

    private func enlargeBuffer(of channel: any Channel) {
        // Large buffers are only an optimization, so they are allocated only while connections use less than half of
        // their memory limit. The other half is left for long request heads.
        guard ledger.size(of: .connections) < ledger.limit(of: .connections) / 2 else { return }
        buffer = ledger.claim(of: .anonymous, for: .connections)
        // Charge for two buffers, because a second one is allocated while a handler still holds the first.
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

/// Tells the ``ConnectionMemory`` of an HTTP/1 connection when received bytes have reached a request handler.
final class RequestProgress: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart

    private let memory: ConnectionMemory
    /// The number of requests whose head has arrived and whose response has not ended; all but the first are queued.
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
