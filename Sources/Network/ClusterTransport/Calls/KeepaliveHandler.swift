internal import NIOCore

/// Closes a connection whose peer is dead, and asks the client to close the connection when the server shuts down.
///
/// It sits between the network and the HTTP/2 handler, so it sees every byte that the peer sends.
final class KeepaliveHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private var keepalive: Keepalive
    private var timer: Scheduled<Void>?

    init(time: Duration) { keepalive = Keepalive(time: TimeAmount(time)) }

    func channelActive(context: ChannelHandlerContext) {
        keepalive.heard(at: context.eventLoop.now)
        look(context)
        context.fireChannelActive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        keepalive.heard(at: context.eventLoop.now)
        context.fireChannelRead(data)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard event is ChannelShouldQuiesceEvent else {
            return context.fireUserInboundEventTriggered(event)
        }
        if timer == nil {
            // Close without GOAWAY, because nothing has been exchanged yet.
            context.close(promise: nil)
        } else {
            context.writeAndFlush(wrapOutboundOut(RawFrame.goAway), promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        timer?.cancel()
        context.fireChannelInactive()
    }

    private func look(_ context: ChannelHandlerContext) {
        switch keepalive.next(at: context.eventLoop.now) {
        case .wait(let deadline): schedule(deadline, context)
        case .ping(let deadline):
            context.writeAndFlush(wrapOutboundOut(RawFrame.ping), promise: nil)
            schedule(deadline, context)
        case .giveUp: context.fireErrorCaught(KeepaliveError(time: keepalive.time))
        }
    }

    private func schedule(_ deadline: NIODeadline, _ context: ChannelHandlerContext) {
        timer = context.eventLoop.assumeIsolated().scheduleTask(deadline: deadline) {
            self.look(context)
        }
    }
}

/// HTTP/2 frames that are written as raw bytes, bypassing the HTTP/2 handler.
///
/// The fields of a frame are size, type, flags, stream and payload (RFC 9113, section 4.1).
enum RawFrame {
    static let ping = ByteBuffer(
        bytes: [0, 0, 8, 6, 0, 0, 0, 0, 0] + [UInt8](repeating: 0, count: 8)
    )

    /// A GOAWAY frame, which asks the client to begin no more calls and to close the connection once its calls have
    /// ended.
    ///
    /// The frame gives the highest possible ID as the last stream ID, because the client may begin more streams before
    /// it receives the frame. With a lower ID, the HTTP/2 handler would refuse those streams, and close the whole
    /// connection when their DATA frames arrive.
    static let goAway = ByteBuffer(
        bytes: [0, 0, 8, 7, 0, 0, 0, 0, 0] + [0x7f, 0xff, 0xff, 0xff] + [0, 0, 0, 0]
    )
}
