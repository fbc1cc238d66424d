internal import NIOCore
internal import NIOHPACK
internal import NIOHTTP2
internal import Synchronization

/// One call on an HTTP/2 stream, used by the task that makes or answers the call.
///
/// Methods that wait ignore task cancellation, but return when the stream ends. The owner of the task must therefore
/// call ``abandon()`` when the task is cancelled.
final class RPCCall: Sendable {
    /// Something that the other end has sent.
    enum Part: Sendable {
        case headers(HPACKHeaders)
        case message(Payload)
    }

    private struct State {
        var inbox: Inbox<CheckedContinuation<Part?, any Error>>
        /// Whether the headers of the response have been sent; only for servers.
        var hasAnswered = false
        /// The size in bytes of the messages that have not left this process yet.
        var unsentSize = 0
        /// Frames that are held back to be sent together with the next frame.
        var held: [HTTP2Frame.FramePayload] = []
        var heldSize = 0
        /// The peer's initial headers, once they have been read.
        var headers: HPACKHeaders?
    }

    /// The number of unsent bytes at which a sender waits.
    static let maximumUnsentSize = 64 << 10
    private static let maximumHeldSize = 48 << 10

    private let channel: any Channel
    private let state: Mutex<State>

    /// - Parameters:
    ///   - channel: The stream's channel, whose handler passes received frames to this call.
    ///   - window: The size of the stream's HTTP/2 flow-control window in bytes.
    init(channel: any Channel, window: Int = TransportSettings.windowSize) {
        self.channel = channel
        state = Mutex(State(inbox: Inbox(capacity: min(window, TransportSettings.frameSize))))
    }

    /// Runs `body` on the connection's event loop; neither `body` nor its child tasks may do CPU-heavy work.
    func onLoop<Result: Sendable>(_ body: () async throws -> Result) async rethrows -> Result {
        try await withTaskExecutorPreference(LoopExecutor(channel.eventLoop), operation: body)
    }

    // MARK: Receiving

    /// Waits for the peer's initial headers.
    func headers() async throws -> HPACKHeaders {
        if let headers = state.withLock({ $0.headers }) { return headers }
        guard case .headers(let headers)? = try await next() else {
            throw CallError(.unknown, "the stream has no headers")
        }
        state.withLock { $0.headers = headers }
        return headers
    }

    /// Waits for the next message; nil after the last one.
    ///
    /// - Throws: ``CallError`` if the stream did not end properly, or if the server has reported an error.
    func message() async throws -> Payload? {
        switch try await next() {
        case .message(let payload): return payload
        case .headers: throw CallError(.unknown, "the stream has headers between its messages")
        case nil: return nil
        }
    }

    private func next() async throws -> Part? {
        try await withCheckedThrowingContinuation { reader in
            let (result, wasFull) = state.withLock { $0.inbox.next(reader) }
            if wasFull { channel.read() }
            if let result { reader.resume(with: result) }
        }
    }

    /// Passes received headers or a received message to the task that reads from this call.
    func receive(_ part: Part) {
        state.withLock { $0.inbox.receive(part) }?.resume(returning: part)
    }

    /// Ends the receiving half of the stream; calling this method again has no effect.
    ///
    /// - Parameter error: Why the stream has ended; nil if everything was received.
    func end(_ error: CallError?) {
        let reader = state.withLock { $0.inbox.end(error) }
        if let error { reader?.resume(throwing: error) } else { reader?.resume(returning: nil) }
    }

    /// Whether the inbox has room for more frames; if not, reading resumes once the task has consumed enough.
    func hasRoom() -> Bool { state.withLock { $0.inbox.hasRoom() } }

    // MARK: Sending

    /// Sends the headers of a response.
    ///
    /// - Parameter isUrgent: Whether the client waits for them; otherwise they are sent with the first message.
    func begin(_ headers: HPACKHeaders, isUrgent: Bool) {
        let frame = HTTP2Frame.FramePayload.headers(.init(headers: headers))
        state.withLock { state in
            state.hasAnswered = true
            if !isUrgent { state.held.append(frame) }
        }
        if isUrgent { enqueue(frame) }
    }

    /// Sends a message, but may hold it back until more messages follow or the response ends.
    ///
    /// As a result, a small response goes out as one packet and wakes one thread at each end.
    func sendSoon(_ message: Payload) async throws {
        let isHeld = state.withLock { state in
            guard state.heldSize + message.size <= Self.maximumHeldSize else { return false }
            state.held.append(Self.frame(message, isLast: false))
            state.heldSize += message.size
            return true
        }
        // Allow more unsent bytes than usual, so that the caller can prepare the next message while this message is
        // being sent.
        if !isHeld { try await send(message, waitingAbove: TransportSettings.frameSize) }
    }

    /// Sends a message.
    ///
    /// Returns at once if at most `limit` bytes are unsent, including this message. Otherwise it waits until the
    /// message has left this process, so that a slow receiver slows the sender down.
    func send(_ message: Payload, waitingAbove limit: Int = maximumUnsentSize) async throws {
        let size = message.size
        let unsentSize = state.withLock { state in
            state.unsentSize += size
            return state.unsentSize
        }
        let sent = enqueue(Self.frame(message, isLast: false))
        sent.whenComplete { _ in self.state.withLock { $0.unsentSize -= size } }
        if unsentSize > limit { try await finish(sent) }
    }

    /// Ends a request after its last message.
    func endRequest() async throws {
        try await finish(enqueue(.data(.init(data: .byteBuffer(ByteBuffer()), endStream: true))))
    }

    /// Ends a response.
    ///
    /// - Parameter error: The error to report to the client; nil for success.
    func endAnswer(_ error: CallError?) {
        let hasAnswered = state.withLock { $0.hasAnswered }
        let trailers = CallHeaders.trailers(error, isWholeAnswer: !hasAnswered)
        refuse(trailers)
    }

    /// Answers with headers only.
    func refuse(_ headers: HPACKHeaders) {
        enqueue(.headers(.init(headers: headers, endStream: true)))
    }

    static func frame(_ message: Payload, isLast: Bool) -> HTTP2Frame.FramePayload {
        .data(.init(data: .byteBuffer(message.bytes), endStream: isLast))
    }

    @discardableResult
    private func enqueue(_ frame: HTTP2Frame.FramePayload) -> EventLoopFuture<Void> {
        let held = state.withLock { state in
            defer { (state.held, state.heldSize) = ([], 0) }
            return state.held
        }
        let sent = channel.eventLoop.makePromise(of: Void.self)
        channel.eventLoop.execute { [channel] in
            for frame in held { channel.write(frame, promise: nil) }
            channel.writeAndFlush(frame, promise: sent)
        }
        return sent.futureResult
    }

    private func finish(_ sent: EventLoopFuture<Void>) async throws {
        do {
            try await sent.get()
        } catch {
            throw state.withLock { $0.inbox.error } ?? CallError(.unavailable, "\(error)")
        }
    }

    /// Cancels the call at once, and resets the stream unless both ends have already finished.
    func abandon() {
        end(CallError(.cancelled, "the call was cancelled"))
        if channel.isActive { channel.close(promise: nil) }
    }
}
