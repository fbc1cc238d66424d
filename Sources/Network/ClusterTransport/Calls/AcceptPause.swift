internal import NIOCore
internal import Telemetry

/// Pauses accepting connections while the listener is at its connection limit.
final class AcceptPause: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias InboundOut = any Channel
    typealias OutboundIn = Never

    private var limit: ConnectionLimit
    private var isPaused = false

    init(_ limit: ConnectionLimit) { self.limit = limit }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        limit.noteOpened()
        unwrapInboundIn(data).closeFuture.hop(to: context.eventLoop).assumeIsolated().whenComplete {
            _ in
            self.limit.noteClosed()
            if self.isPaused { self.read(context: context) }
        }
        context.fireChannelRead(data)
    }

    func read(context: ChannelHandlerContext) {
        isPaused = !limit.hasRoom
        if !isPaused { context.read() }
    }
}
