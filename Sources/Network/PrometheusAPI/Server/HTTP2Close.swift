internal import NIOCore

/// Delays the close of an HTTP/2 connection so that the client can receive every response.
///
/// If the client takes too long, the connection is closed anyway.
///
/// Hummingbird sends GOAWAY with a ping, and closes when the ping is answered and the last stream has ended. On its
/// own, it would wait forever for a silent client, and drop data that a slow client has not received. This handler
/// works on the raw bytes of the connection, and is the HTTP/2 counterpart of ``GracefulClose``.
final class HTTP2Close: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = IOData
    typealias OutboundOut = IOData

    /// How long a client without streams may take to answer GOAWAY.
    static let goAwayTimeout = TimeAmount.seconds(2)
    /// How long to wait for the client to close its end of the connection first.
    ///
    /// The client sends window updates while it reads a response. If an update reached a closed socket, the connection
    /// would be reset.
    static let lingerTimeout = TimeAmount.seconds(5)

    /// Whether connections have to end with their next request, because the process stops.
    private let isStopping: () -> Bool

    private var context: ChannelHandlerContext?
    private var openStreams = 0
    /// Whether the graceful shutdown with GOAWAY has begun.
    private var isQuiescing = false
    private var isInputClosed = false
    /// Whether a close has been requested; any further data from the client is then dropped.
    private var isClosing = false
    private var timer: Scheduled<Void>?

    init(isStopping: @escaping () -> Bool) { self.isStopping = isStopping }

    var hasStreams: Bool { openStreams > 0 }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        watchIdleness()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        timer?.cancel()
        self.context = nil
    }

    /// Counts `stream` as open until it has ended, which keeps the connection open.
    ///
    /// If the process is stopping, this also begins the graceful shutdown of the connection.
    func count(stream: any Channel) {
        openStreams += 1
        watchIdleness()
        stream.closeFuture.assumeIsolated().whenComplete { [self] _ in
            openStreams -= 1
            watchIdleness()
        }
        guard !isQuiescing, isStopping(), let pipeline = context?.pipeline else { return }
        // Defer the event, because the frame that opens the stream is still being read.
        stream.eventLoop.execute {
            pipeline.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent())
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if !isClosing { context.fireChannelRead(data) }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent {
            isQuiescing = true
            watchIdleness()
        } else if event as? ChannelEvent == .inputClosed {
            isInputClosed = true
            if isClosing { context.close(promise: nil) }
        }
        context.fireUserInboundEventTriggered(event)
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard mode == .all, !isInputClosed else {
            return context.close(mode: mode, promise: promise)
        }
        context.channel.closeFuture.cascade(to: promise)
        guard !isClosing else { return }
        isClosing = true
        schedule(in: HTTPServer.idleTimeout) { $0.close(promise: nil) }
        // Writes complete in order, so this empty write completes once all earlier writes have reached the socket.
        context.writeAndFlush(wrapOutboundOut(.byteBuffer(ByteBuffer())))
            .assumeIsolated().whenComplete { [self] result in
                guard case .success = result else { return context.close(promise: nil) }
                schedule(in: Self.lingerTimeout) { $0.close(promise: nil) }
                context.close(mode: .output, promise: nil)
            }
    }

    /// Sets a timer that closes a connection without streams, in case Hummingbird does not close it in time.
    private func watchIdleness() {
        guard !isClosing else { return }
        timer?.cancel()
        guard openStreams == 0 else { return }
        schedule(in: (isQuiescing ? .zero : HTTPServer.idleTimeout) + Self.goAwayTimeout) {
            [self] in close(context: $0, mode: .all, promise: nil)
        }
    }

    private func schedule(in time: TimeAmount, _ body: @escaping (ChannelHandlerContext) -> Void) {
        timer?.cancel()
        guard let context else { return }
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: time) { body(context) }
    }
}
