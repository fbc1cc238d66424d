internal import NIOCore
internal import Synchronization

/// Tracks whether the client of a connection or of an HTTP/2 stream still waits for responses.
///
/// The state changes only once, because a client cannot come back on the same connection or stream.
final class ClientPresence: Sendable {
    private struct State {
        var isGone = false
        var nextID = 0
        /// The closures that cancel the client's running work when it goes away.
        var waiting: [Int: @Sendable () -> Void] = [:]
    }

    private let state = Mutex(State())

    /// The client that the current task serves; nil without a connection.
    @TaskLocal static var current: ClientPresence?

    init() {}

    /// Tracks the client of one HTTP/2 stream, which the client can cancel while keeping the connection.
    ///
    /// Returns nil if `channel` is not a stream of an HTTP/2 connection.
    convenience init?(ofStream channel: any Channel) {
        guard channel.parent != nil else { return nil }
        self.init()
        channel.closeFuture.whenComplete { _ in self.leave() }
    }

    /// Runs the body and cancels it when the client goes away.
    ///
    /// Returns only when the body has ended.
    ///
    /// - Throws: The error of the body, or `CancellationError` if the client went away first.
    func whilePresent<Value: Sendable>(
        on executor: (any TaskExecutor)? = nil,
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        // An unstructured task is cheaper than a task group, which would need a second task to wait for the disconnect.
        let task = Task.immediate(executorPreference: executor) { try await body() }
        let id = onDeparture { task.cancel() }
        defer { forget(id) }
        return try await withTaskCancellationHandler {
            let result = await task.result
            if isGone { throw CancellationError() }
            return try result.get()
        } onCancel: {
            task.cancel()
        }
    }

    /// Marks the client as gone and cancels its work, after the connection or its inbound half has closed.
    func leave() {
        let waiting = state.withLock { state in
            state.isGone = true
            defer { state.waiting = [:] }
            return state.waiting.values
        }
        for end in waiting { end() }
    }

    private var isGone: Bool { state.withLock { $0.isGone } }

    /// Calls the body once when the client goes away, or at once if the client is already gone.
    private func onDeparture(_ body: @escaping @Sendable () -> Void) -> Int {
        let (id, isGone) = state.withLock { state in
            state.nextID += 1
            if !state.isGone { state.waiting[state.nextID] = body }
            return (state.nextID, state.isGone)
        }
        if isGone { body() }
        return id
    }

    private func forget(_ id: Int) { state.withLock { $0.waiting[id] = nil } }
}
