internal import NIOCore
internal import NIOHTTP2
internal import NIOPosix
internal import Synchronization

/// Accepts connections, and passes the calls on them to tasks.
final class CallServer: Sendable {
    private struct State {
        var listener: (any Channel)?
        var connections: [ObjectIdentifier: any Channel] = [:]
        /// Whether no more connections are accepted.
        var isLeaving = false
    }

    private let settings: TransportSettings
    private let state = Mutex(State())
    /// Finished when the server is leaving and all connections are closed.
    private let calls: AsyncStream<Call>
    private let accepted: AsyncStream<Call>.Continuation

    init(settings: TransportSettings) {
        self.settings = settings
        (calls, accepted) = AsyncStream.makeStream()
    }

    /// Starts to listen.
    ///
    /// - Returns: The address, with the port that was chosen if it was 0.
    func listen(on address: SocketAddress) async throws -> SocketAddress? {
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try self.configure(channel) }
            }
            .bind(to: address).get()
        let isLeaving = state.withLock { state in
            state.listener = listener
            return state.isLeaving
        }
        if isLeaving { listener.close(promise: nil) }
        return listener.localAddress
    }

    /// Answers each call in a task of its own, which is cancelled if its client has gone.
    ///
    /// Returns when the server has left and all connections are closed. Cancelling the task closes them at once.
    func run(_ answer: @escaping @Sendable (Call) async -> Void) async {
        await withTaskCancellationHandler {
            await withDiscardingTaskGroup { group in
                for await call in calls {
                    group.addTask {
                        try? await first({ await answer(call) }, { await call.closed.wait() })
                    }
                }
            }
        } onCancel: {
            close()
        }
        let open = state.withLock { state in
            state.connections.values + (state.listener.map { [$0] } ?? [])
        }
        for channel in open { try? await channel.closeFuture.get() }
    }

    /// Accepts no more connections, and asks clients to close theirs after the calls that they have begun.
    func leave() {
        for connection in stopAccepting() {
            connection.pipeline.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent())
        }
    }

    /// Closes all connections.
    func close() {
        for connection in stopAccepting() { connection.close(promise: nil) }
    }

    private func stopAccepting() -> [any Channel] {
        let (listener, connections) = state.withLock { state in
            state.isLeaving = true
            return (state.listener, Array(state.connections.values))
        }
        listener?.close(promise: nil)
        if connections.isEmpty { accepted.finish() }
        return connections
    }

    private func configure(_ channel: any Channel) throws {
        let pipeline = channel.pipeline.syncOperations
        try settings.security.protectAccepted(channel)
        try pipeline.addHandler(KeepaliveHandler(time: settings.keepaliveTime))
        let calls = HTTP2Setting(
            parameter: .maxConcurrentStreams,
            value: settings.maximumConcurrentCalls
        )
        let http2 = settings.http2(calls)
        _ = try pipeline.configureHTTP2Pipeline(
            mode: .server,
            connectionConfiguration: http2.connection,
            streamConfiguration: http2.stream
        ) { stream in
            stream.eventLoop.makeCompletedFuture { try self.accept(stream) }
        }
        try pipeline.addHandler(ConnectionHandler())
        try add(channel)
    }

    private func add(_ connection: any Channel) throws {
        let isLeaving = state.withLock { state in
            if !state.isLeaving { state.connections[ObjectIdentifier(connection)] = connection }
            return state.isLeaving
        }
        if isLeaving { throw ChannelError.ioOnClosedChannel }
        connection.closeFuture.whenComplete { _ in
            let isLast = self.state.withLock { state in
                state.connections[ObjectIdentifier(connection)] = nil
                return state.isLeaving && state.connections.isEmpty
            }
            if isLast { self.accepted.finish() }
        }
    }

    private func accept(_ stream: any Channel) throws {
        let call = Call(channel: stream)
        try stream.pipeline.syncOperations.addHandler(
            CallHandler(call, .server, limit: settings.maximumMessageSize)
        )
        accepted.yield(call)
    }
}
