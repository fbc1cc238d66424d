internal import NIOCore
internal import NIOHPACK
internal import NIOHTTP2
internal import NIOPosix
internal import Synchronization

/// A connection to a server.
///
/// It closes itself once it accepts no new calls and all running calls have ended.
final class ClientConnection: Sendable {
    private struct State {
        var channel: (any Channel)?
        var streams: NIOHTTP2Handler.AsyncStreamMultiplexer<Void>?
        var isReady = false
        /// The number of running calls.
        var callCount = 0
        /// The number of calls that have begun since the connection was opened.
        var begunCount = 0
        /// Why no more calls can begin; nil if they can.
        var cause: String?
    }

    private let settings: TransportSettings
    private let state = Mutex(State())
    /// Set once the server has answered in HTTP/2, or the connection attempt has failed.
    private let decided = StopSignal()
    /// Set once the connection accepts no new calls.
    let retired = StopSignal()

    init(settings: TransportSettings) { self.settings = settings }

    /// Connects, and waits until the server has answered in HTTP/2; call it only once.
    ///
    /// - Parameter host: The name that the server's certificate must have; if nil, the certificate must have the
    ///   server's IP address.
    func open(to address: SocketAddress, host: String?) async throws {
        await withTaskCancellationHandler {
            await connect(to: address, host)
        } onCancel: {
            retire(cause: "the attempt was cancelled")
        }
        let (isReady, cause) = state.withLock { ($0.isReady, $0.cause) }
        guard isReady else { throw CallError(.unavailable, cause ?? "") }
    }

    /// Returns when the connection is closed; cancellation closes it at once.
    func run() async {
        guard let channel = state.withLock({ $0.channel }) else { return }
        await withTaskCancellationHandler {
            try? await channel.closeFuture.get()
        } onCancel: {
            channel.close(promise: nil)
        }
    }

    /// Refuses new calls, and closes the connection once the running calls have ended.
    func retire(cause: String) {
        let idle = state.withLock { state in
            state.cause = state.cause ?? cause
            return state.callCount == 0 ? state.channel : nil
        }
        decided.set()
        retired.set()
        idle?.close(promise: nil)
    }

    /// Makes a call, which ends when `body` returns.
    ///
    /// - Parameters:
    ///   - message: The only message of the request; nil if `body` sends the messages and ends the request.
    func call<Result: Sendable>(
        _ headers: HPACKHeaders,
        _ message: Payload?,
        timeout: Duration?,
        _ body: (RPCCall) async throws -> Result
    ) async throws -> Result {
        let (streams, loop, begunCount) = state.withLock { state in
            state.callCount += state.cause == nil ? 1 : 0
            state.begunCount += 1
            return (
                state.cause == nil ? state.streams : nil, state.channel?.eventLoop, state.begunCount
            )
        }
        guard let streams else { throw Self.unprocessed("the connection has ended") }
        defer { endCall() }
        if begunCount >= settings.callsPerConnection { retire(cause: "it has few stream IDs left") }
        let call = try await withTaskExecutorPreference(loop.map(LoopExecutor.init)) {
            let call = try await begin(headers, message, timeout, on: streams)
            guard message != nil else { return call }
            // Wait for the response headers on the event loop, so that no other thread is woken before they arrive. An
            // error can be ignored here, because `body` gets the same error when it reads from the call.
            await withTaskCancellationHandler {
                _ = try? await call.headers()
            } onCancel: {
                call.abandon()
            }
            return call
        }
        return try await withTaskCancellationHandler {
            defer { call.abandon() }
            return try await body(call)
        } onCancel: {
            call.abandon()
        }
    }

    private func endCall() {
        let idle = state.withLock { state in
            state.callCount -= 1
            return state.callCount == 0 && state.cause != nil ? state.channel : nil
        }
        idle?.close(promise: nil)
    }

    private func connect(to address: SocketAddress, _ host: String?) async {
        let limit = settings.connectTimeout
        do {
            try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .channelOption(.recvAllocator, value: TransportSettings.receiving)
                .connectTimeout(TimeAmount(limit))
                .connect(to: address) { channel in
                    channel.eventLoop.makeCompletedFuture { try self.configure(channel, host) }
                }
        } catch {
            return retire(cause: ConnectionFault.text(error))
        }
        try? await first({ await self.decided.wait() }, { try await Task.sleep(for: limit) })
        if !decided.isSet { retire(cause: "it did not answer in HTTP/2 within \(limit)") }
    }

    private func configure(_ channel: any Channel, _ host: String?) throws {
        let pipeline = channel.pipeline.syncOperations
        try settings.security.protectCalling(channel, host: host)
        try pipeline.addHandler(KeepaliveHandler(time: settings.keepaliveTime))
        let streams = try pipeline.configureAsyncHTTP2Pipeline(
            mode: .client,
            configuration: settings.http2(
                HTTP2Setting(parameter: .enablePush, value: 0),
                window: settings.answerWindowSize
            )
        ) { stream in
            // Not reached, because servers may not begin streams.
            stream.close()
        }
        try pipeline.addHandler(
            ConnectionHandler { event in
                switch event {
                case .ready:
                    self.state.withLock { $0.isReady = true }
                    self.decided.set()
                case .ended(let cause): self.retire(cause: cause)
                }
            }
        )
        let cause = state.withLock { state in
            state.channel = channel
            state.streams = streams
            return state.cause
        }
        if let cause { throw CallError(.unavailable, cause) }
    }

    /// Opens a stream, and sends the beginning of a call.
    private func begin(
        _ headers: HPACKHeaders,
        _ message: Payload?,
        _ timeout: Duration?,
        on streams: NIOHTTP2Handler.AsyncStreamMultiplexer<Void>
    ) async throws(CallError) -> RPCCall {
        let (limit, window) = (settings.maximumMessageSize, settings.answerWindowSize)
        do {
            return try await streams.openStream { stream in
                stream.eventLoop.makeCompletedFuture {
                    // Fail now if the connection has closed, because the new stream would otherwise keep waiting for
                    // the connection to become active.
                    guard stream.parent?.isActive == true else {
                        throw ChannelError.ioOnClosedChannel
                    }
                    let call = RPCCall(channel: stream, window: window)
                    let handler = CallHandler(call, .client, limit: limit)
                    try stream.pipeline.syncOperations.addHandler(handler)
                    if let timeout { handler.limit(to: timeout, on: stream.eventLoop) }
                    stream.write(HTTP2Frame.FramePayload.headers(.init(headers: headers)))
                        .whenFailure { call.end(Self.unprocessed("\($0)")) }
                    if let message {
                        stream.write(RPCCall.frame(message, isLast: true), promise: nil)
                    }
                    stream.flush()
                    return call
                }
            }
        } catch {
            throw Self.unprocessed("\(error)")
        }
    }

    private static func unprocessed(_ message: String) -> CallError {
        var error = CallError(.unavailable, message)
        error.isUnprocessed = true
        return error
    }
}
