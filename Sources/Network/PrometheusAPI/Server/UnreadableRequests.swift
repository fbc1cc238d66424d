internal import HTTPTypes
internal import NIOCore
internal import NIOHTTP1
internal import NIOHTTPTypes
internal import Scheduling

/// Responds with a JSON error if a request cannot be read.
///
/// The framework answers such requests with status 400 and an empty body, which this handler replaces.
final class UnreadableRequests: ChannelDuplexHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart
    typealias InboundOut = HTTPRequestPart
    typealias OutboundIn = HTTPResponsePart
    typealias OutboundOut = HTTPResponsePart

    /// The number of requests whose head has arrived and whose response has not ended.
    private var openRequests = 0
    /// The error that ended the reading of requests.
    private var error: (any Error)?

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .head = unwrapInboundIn(data) { openRequests += 1 }
        context.fireChannelRead(data)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let shortage = event as? MemoryShortage { error = error ?? shortage }
        context.fireUserInboundEventTriggered(event)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        self.error = self.error ?? (error as? HTTPParserError)
        context.fireErrorCaught(error)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        switch unwrapOutboundIn(data) {
        case .head(let head):
            // A response without an open request is Hummingbird's own error response.
            guard openRequests == 0, let error else { break }
            return write(APIError(error), insteadOf: head, context, promise)
        case .body: break
        case .end: openRequests = max(0, openRequests - 1)
        }
        context.write(data, promise: promise)
    }

    private func write(
        _ error: APIError,
        insteadOf head: HTTPResponse,
        _ context: ChannelHandlerContext,
        _ promise: EventLoopPromise<Void>?
    ) {
        let body = error.json.bytes
        var head = head
        head.status = error.status
        head.headerFields[.contentType] = "application/json"
        head.headerFields[.contentLength] = String(body.readableBytes)
        context.write(wrapOutboundOut(.head(head)), promise: nil)
        context.write(wrapOutboundOut(.body(body)), promise: promise)
    }
}
