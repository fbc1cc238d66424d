internal import Logging
internal import NIOCore
internal import NIOHTTP2
internal import NIOPosix
internal import Synchronization
internal import Telemetry

/// Accepts connections, and handles each incoming call in its own task.
final class CallServer: Sendable {
    private struct State {
        var listener: (any Channel)?
        var connections: [ObjectIdentifier: any Channel] = [:]
        /// Whether no more connections are accepted.
        var isLeaving = false
        /// The number of running tasks that handle calls.
        var taskCount = 0

        var hasEnded: Bool { isLeaving && connections.isEmpty && taskCount == 0 }
    }

    private let settings: TransportSettings
    private let state = Mutex(State())
    private let answer: @Sendable (RPCCall) async -> Void
    /// Set when the server has stopped accepting connections, all connections are closed and all tasks have ended.
    private let ended = StopSignal()

    /// - Parameter answer: Called for each call in a task of its own, which is cancelled when the call's stream closes.
    init(settings: TransportSettings, _ answer: @escaping @Sendable (RPCCall) async -> Void) {
        self.settings = settings
        self.answer = answer
    }

    /// Starts to listen.
    ///
    /// - Returns: The bound address; if port 0 was requested, it has the port that the system chose.
    func listen(on address: SocketAddress) async throws -> SocketAddress? {
        let limit = ConnectionLimit(
            settings.maximumConnections,
            name: "a quarter of the limit of open files",
            logger: Logger(label: "rpc")
        )
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(AcceptPause(limit))
                }
            }
            .childChannelOption(.recvAllocator, value: TransportSettings.receiving)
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

    /// Returns when the server has stopped accepting connections, and all connections and calls have ended.
    ///
    /// Cancelling the task closes all connections at once.
    func waitUntilEnded() async {
        // An unstructured task keeps waiting even if the caller is cancelled.
        let wait = Task { await ended.wait() }
        await withTaskCancellationHandler {
            await wait.value
        } onCancel: {
            close()
        }
        try? await state.withLock { $0.listener }?.closeFuture.get()
    }

    /// Accepts no more connections, and asks clients to close their connections once their running calls have ended.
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
        change { _ in }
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
            self.change { $0.connections[ObjectIdentifier(connection)] = nil }
        }
    }

    private func accept(_ stream: any Channel) throws {
        let call = RPCCall(channel: stream)
        try stream.pipeline.syncOperations.addHandler(
            CallHandler(call, .server, limit: settings.maximumMessageSize)
        )
        change { $0.taskCount += 1 }
        // Use an unstructured task, because a child task would wake three more threads. The extra wake-ups would come
        // from adding the child to a task group and from watching for the end of the stream inside the child.
        let task = Task {
            await answer(call)
            change { $0.taskCount -= 1 }
        }
        stream.closeFuture.whenComplete { _ in task.cancel() }
    }

    private func change(_ body: (inout State) -> Void) {
        let hasEnded = state.withLock { state in
            body(&state)
            return state.hasEnded
        }
        if hasEnded { ended.set() }
    }
}
