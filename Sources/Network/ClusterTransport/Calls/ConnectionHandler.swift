internal import NIOCore
internal import NIOHTTP2

/// Reports the state of an HTTP/2 connection and closes it at the first connection error, on clients and servers.
final class ConnectionHandler: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame

    enum Event {
        /// The other end has sent its settings, so it speaks HTTP/2.
        case ready
        /// The other end accepts no more calls, or the connection is closed.
        case ended(cause: String)
    }

    private let report: (Event) -> Void
    /// Why the connection was closed.
    private(set) var cause: String?

    init(report: @escaping (Event) -> Void = { _ in }) { self.report = report }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data).payload {
        case .settings(.settings): report(.ready)
        case .goAway: report(.ended(cause: "the other end is leaving"))
        default: break
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        // These errors affect only one stream, so the connection stays open.
        case is NIOHTTP2Errors.StreamError, is NIOHTTP2Errors.CreatedStreamAfterGoaway: break
        default:
            let text = ConnectionFault.text(error)
            cause = cause ?? (error is any NIOHTTP2Error ? "invalid HTTP/2: \(text)" : text)
            context.close(promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        report(.ended(cause: cause ?? "the other end closed it"))
    }
}
