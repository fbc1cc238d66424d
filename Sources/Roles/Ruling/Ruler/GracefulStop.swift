internal import ServiceLifecycle

/// Ends work when the process stops.
///
/// The functions of `ServiceLifecycle` for this wake their task from another thread, which the simulation cannot follow.
enum GracefulStop {
    /// Cancels work that is still under way some time after the process was told to stop, and drops its result.
    static func cancelling<Value: Sendable>(
        after delay: Duration,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup { group in
            defer { group.cancelAll() }
            group.addTask(operation: work)
            group.addTask {
                await wait()
                try Task.checkCancellation()
                try await Task.sleep(for: delay)
                throw CancellationError()
            }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }

    /// Returns when the process is told to stop, or the task is cancelled.
    private static func wait() async {
        let (signals, signal) = AsyncStream.makeStream(of: Never.self)
        await withGracefulShutdownHandler {
            for await _ in signals {}
        } onGracefulShutdown: {
            signal.finish()
        }
    }
}
