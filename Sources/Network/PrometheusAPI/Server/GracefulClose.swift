internal import NIOCore
internal import NIOHTTP1

/// Closes a connection only after its client has received every response that was written to it.
///
/// Closing a channel drops the bytes that have not reached its socket yet, so a large response would be cut off. This
/// handler sits next to the HTTP encoder and delays every close, whether it comes from server shutdown, the idle timer,
/// or the end of a request with `Connection: close`. It also ends connections in the way that the client's HTTP version
/// expects, because the later handlers in the pipeline do not see the version.
final class GracefulClose: ChannelDuplexHandler {
    typealias InboundIn = HTTPServerRequestPart
    typealias InboundOut = HTTPServerRequestPart
    typealias OutboundIn = HTTPServerResponsePart
    typealias OutboundOut = HTTPServerResponsePart

    /// The properties of a request that its response depends on.
    private struct Request {
        var version: HTTPVersion
        var keepsAlive: Bool
        /// Whether the client still waits for `100 Continue` before it sends the body.
        var awaitsPermission: Bool
    }

    private enum State {
        case open
        /// A close was asked for, and responses are still being sent.
        case sending
        /// All responses have been sent; further data from the client is read and dropped until the client closes its
        /// end.
        ///
        /// Without this state, a socket could be closed with unread bytes. That resets the connection, and the client
        /// loses the response.
        case lingering
    }

    /// The time after which a client that reads no bytes is disconnected.
    private let stallTimeout: TimeAmount
    /// How long the client may take to close its end.
    private let lingerTimeout: TimeAmount
    /// Whether connections have to end with their next response, as when the process stops.
    private let isStopping: () -> Bool

    private var state = State.open
    /// Requests whose response has not ended, oldest first.
    private var requests: CircularBuffer<Request> = []
    private var isReceivingRequest = false
    /// The number of finished responses that have not been fully written to the socket.
    private var unsentResponses = 0
    private var timer: Scheduled<Void>?

    init(
        stallTimeout: TimeAmount,
        lingerTimeout: TimeAmount = .seconds(2),
        isStopping: @escaping () -> Bool = { false }
    ) {
        self.stallTimeout = stallTimeout
        self.lingerTimeout = lingerTimeout
        self.isStopping = isStopping
    }

    /// Whether a fully received request still needs its response, or a response is still being sent.
    var isAnswering: Bool { unsentResponses > 0 || requests.count > (isReceivingRequest ? 1 : 0) }

    // MARK: Requests

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard case .open = state else { return }
        switch unwrapInboundIn(data) {
        case .head(let head):
            isReceivingRequest = true
            requests.append(
                Request(
                    version: head.version,
                    keepsAlive: head.isKeepAlive && !Self.offersUpgrade(head),
                    awaitsPermission: head.headers.contains(name: "expect")
                )
            )
        case .body: break
        case .end: isReceivingRequest = false
        }
        context.fireChannelRead(data)
    }

    /// Whether the request offers to switch to another protocol, which a server may ignore (RFC 9110, 7.8).
    ///
    /// The decoder reads nothing after such a request, so its response has to end the connection.
    private static func offersUpgrade(_ head: HTTPRequestHead) -> Bool {
        head.method == .CONNECT || head.headers.contains(name: "upgrade")
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        context.fireChannelReadComplete()
        if case .lingering = state { context.read() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // After a parser error, assume that the client is still sending the rest of its request, unless the error is an
        // unexpected EOF.
        if let error = error as? HTTPParserError, error != .invalidEOFState {
            isReceivingRequest = true
        }
        context.fireErrorCaught(error)
    }

    // MARK: Responses

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard case .open = state else {
            promise?.fail(ChannelError.ioOnClosedChannel)
            return
        }
        switch unwrapOutboundIn(data) {
        case .head(let head) where head.status.code < 200:
            // Send no informational (1xx) response to an HTTP/1.0 client, because that version does not have them.
            guard !isOldClient else {
                promise?.succeed()
                return
            }
            if !requests.isEmpty { requests[requests.startIndex].awaitsPermission = false }
            context.write(data, promise: promise)
        case .head(var head):
            adapt(&head)
            context.write(wrapOutboundOut(.head(head)), promise: promise)
        case .body:
            context.write(data, promise: promise)
        case .end:
            let isLast = requests.popFirst().map { !$0.keepsAlive } ?? false
            writeEnd(data, promise, context)
            if isLast {
                context.flush()
                close(context: context, mode: .all, promise: nil)
            }
        }
    }

    /// Whether the next response goes to a client that does not speak HTTP/1.1.
    private var isOldClient: Bool { requests.first.map { $0.version != .http1_1 } ?? false }

    /// Adapts the response head to the client's HTTP version, and sets its `Connection` header.
    private func adapt(_ head: inout HTTPResponseHead) {
        guard !requests.isEmpty else { return }
        let isOld = isOldClient
        // Close only after the last pending request, so that pipelined requests still get their responses.
        if requests.count == 1, isStopping() || isBodyWithheld {
            requests[requests.startIndex].keepsAlive = false
        }
        if isOld, head.status.mayHaveResponseBody, !head.headers.contains(name: "content-length") {
            // An HTTP/1.0 client has no chunked encoding, so the connection must close to mark the end of the body.
            head.version = .http1_0
            requests[requests.startIndex].keepsAlive = false
        }
        if !requests[requests.startIndex].keepsAlive {
            head.headers.replaceOrAdd(name: "Connection", value: "close")
        } else if isOld {
            head.headers.replaceOrAdd(name: "Connection", value: "keep-alive")
        }
    }

    /// Whether the client still waits for `100 Continue`, and so has not sent the body of its request.
    ///
    /// If the final response arrives instead, some clients skip the body and send their next request. The server would
    /// misread that request as the body.
    private var isBodyWithheld: Bool {
        isReceivingRequest && requests.first?.awaitsPermission == true
    }

    private func writeEnd(
        _ data: NIOAny,
        _ promise: EventLoopPromise<Void>?,
        _ context: ChannelHandlerContext
    ) {
        let sent = promise ?? context.eventLoop.makePromise()
        unsentResponses += 1
        sent.futureResult.assumeIsolated().whenComplete { [self] _ in
            unsentResponses -= 1
            if case .sending = state, unsentResponses == 0 { linger(context) }
        }
        context.write(data, promise: sent)
    }

    // MARK: Closing

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        guard mode != .input else { return context.close(mode: mode, promise: promise) }
        guard case .open = state else {
            // The connection is already closing; `promise` is fulfilled when it has closed.
            return context.channel.closeFuture.cascade(to: promise)
        }
        guard unsentResponses > 0 || isReceivingRequest || !requests.isEmpty else {
            return context.close(mode: .all, promise: promise)
        }
        context.channel.closeFuture.cascade(to: promise)
        if unsentResponses > 0 {
            state = .sending
            watchProgress(context, buffered: bufferedBytes(context))
        } else {
            linger(context)
        }
    }

    /// Disconnects the client if it has read nothing since the last check.
    private func watchProgress(_ context: ChannelHandlerContext, buffered: Int) {
        schedule(in: stallTimeout, context) { [self] in
            let left = bufferedBytes(context)
            if left < buffered {
                watchProgress(context, buffered: left)
            } else {
                context.close(promise: nil)
            }
        }
    }

    private func bufferedBytes(_ context: ChannelHandlerContext) -> Int {
        (try? context.channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
    }

    private func linger(_ context: ChannelHandlerContext) {
        state = .lingering
        schedule(in: lingerTimeout, context) { context.close(promise: nil) }
        context.close(mode: .output, promise: nil)
        context.read()
    }

    private func schedule(
        in time: TimeAmount,
        _ context: ChannelHandlerContext,
        _ body: @escaping () -> Void
    ) {
        timer?.cancel()
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: time, body)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .lingering = state, case .inputClosed? = event as? ChannelEvent {
            context.close(promise: nil)
        } else {
            context.fireUserInboundEventTriggered(event)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        timer?.cancel()
        context.fireChannelInactive()
    }
}
