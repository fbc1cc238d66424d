internal import NIOCore

/// Closes a connection or an HTTP/2 stream whose client has stopped reading a response.
///
/// The idle timeout does not apply while a response is written. Without this handler, a stalled response would
/// therefore hold its memory forever, and also its spool file if it has one.
final class StalledResponses: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = NIOAny

    /// How long a client may take to read the part of a response that was written last.
    static let timeout = TimeAmount.minutes(15)

    private var timer: Scheduled<Void>?

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        timer?.cancel()
        if !context.channel.isWritable {
            timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.timeout) {
                context.close(promise: nil)
            }
        }
        context.fireChannelWritabilityChanged()
    }

    func handlerRemoved(context: ChannelHandlerContext) { timer?.cancel() }
}
