internal import NIOCore
internal import Telemetry

/// Lets a listener accept no connections while its limit is reached.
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
