internal import NIOCore
internal import NIOHPACK
internal import NIOHTTP2

/// Passes what is received on a stream to its ``RPCCall``.
final class CallHandler: ChannelDuplexHandler {
    typealias InboundIn = HTTP2Frame.FramePayload
    typealias OutboundIn = HTTP2Frame.FramePayload

    enum Role {
        case client
        case server
    }

    private let call: RPCCall
    private let role: Role
    private var payloads: PayloadReader
    private var isFlushPending = false
    /// The timer for the call's deadline; it runs on the event loop, so that no other thread is woken.
    private var deadline: Scheduled<Void>?

    /// - Parameter limit: The maximum size of a received message, in bytes.
    init(_ call: RPCCall, _ role: Role, limit: Int) {
        self.call = call
        self.role = role
        payloads = PayloadReader(limit: limit)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        // Turn off automatic reading, so that frames are read only while the call's inbox has room for them.
        try? context.channel.syncOptions?.setOption(.autoRead, value: false)
    }

    /// Sets the call's deadline to `timeout` from now; must be called on the event loop.
    func limit(to timeout: Duration, on loop: any EventLoop) {
        deadline?.cancel()
        deadline = loop.scheduleTask(in: TimeAmount(timeout)) { [call] in
            call.end(CallError(.deadlineExceeded, "the time of the call has passed"))
            call.abandon()
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) { deadline?.cancel() }

    func channelActive(context: ChannelHandlerContext) { context.read() }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .headers(let frame): receive(frame, context)
        case .data(let frame):
            guard case .byteBuffer(var bytes) = frame.data else { return }
            do {
                while let payload = try payloads.next(from: &bytes) {
                    call.receive(.message(payload))
                }
            } catch {
                fail(error, context)
            }
            guard frame.endStream else { return }
            switch role {
            case .server: end()
            case .client: fail(CallError(.unknown, "the response ended without a status"), context)
            }
        case .rstStream(let code):
            var error = CallError(
                code == .cancel ? .cancelled : .unavailable,
                "the other end reset the stream: \(code)"
            )
            // REFUSED_STREAM guarantees that the server has not processed the call (RFC 9113, section 8.7).
            error.isUnprocessed = code == .refusedStream
            call.end(error)
        default: break
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        if call.hasRoom() { context.read() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        var failure = CallError(.unavailable, "\(error)")
        // `StreamClosed` means that the server's GOAWAY excluded this stream as unprocessed (RFC 9113, section 6.8). If
        // the server had reset the stream instead, RST_STREAM would have arrived before this error.
        failure.isUnprocessed = error is NIOHTTP2Errors.StreamClosed
        fail(failure, context)
    }

    func channelInactive(context: ChannelHandlerContext) {
        let connection = try? context.channel.parent?.pipeline.syncOperations
            .handler(type: ConnectionHandler.self)
        call.end(CallError(.unavailable, connection?.cause ?? "the other end closed it"))
    }

    /// Defers the flush on the event loop, so that the writes of several tasks are sent together.
    func flush(context: ChannelHandlerContext) {
        guard !isFlushPending else { return }
        isFlushPending = true
        context.eventLoop.assumeIsolated().execute {
            self.isFlushPending = false
            context.flush()
        }
    }

    private func receive(
        _ frame: HTTP2Frame.FramePayload.Headers,
        _ context: ChannelHandlerContext
    ) {
        switch role {
        case .server:
            // End the call on the server when the client's timeout expires, because the client stops waiting then
            // (`PROTOCOL-HTTP2`, "Client Cancellation").
            if let timeout = CallHeaders.timeout(of: frame.headers) {
                limit(to: timeout, on: context.eventLoop)
            }
            call.receive(.headers(frame.headers))
            if frame.endStream { end() }
        case .client where frame.endStream:
            if let error = CallHeaders.error(in: frame.headers) { return call.end(error) }
            // A response without messages may send its headers and trailers in this one frame ("Trailers-Only").
            if frame.headers.contains(name: ":status") { call.receive(.headers(frame.headers)) }
            end()
        case .client:
            if let error = CallHeaders.fault(ofAnswer: frame.headers) {
                fail(error, context)
            } else {
                call.receive(.headers(frame.headers))
            }
        }
    }

    /// Ends the receiving half of the stream.
    private func end() {
        let isWhole = payloads.isBetweenMessages
        call.end(isWhole ? nil : CallError(.unknown, "the stream ended within a message"))
    }

    private func fail(_ error: CallError, _ context: ChannelHandlerContext) {
        call.end(error)
        // A server keeps the stream open, because it still has to send the status.
        if role == .client { context.close(promise: nil) }
    }
}
