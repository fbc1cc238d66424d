internal import ServiceLifecycle

/// Ends work when the process stops.
///
/// It replaces the equivalent functions of `ServiceLifecycle`, because those functions wake their task from another
/// thread, and the deterministic simulation cannot control that thread.
package enum GracefulStop {
    /// Returns when the process is told to stop, or the task is cancelled.
    package static func wait() async {
        let (signals, signal) = AsyncStream.makeStream(of: Never.self)
        await withGracefulShutdownHandler {
            for await _ in signals {}
        } onGracefulShutdown: {
            signal.finish()
        }
    }

    /// Cancels the work when the process is told to stop, and returns when the work has ended.
    package static func cancelling(
        _ work: @escaping @Sendable () async throws -> Void
    ) async rethrows {
        try await withThrowingTaskGroup { group in
            group.addTask(operation: work)
            group.addTask { await wait() }
            try await group.next()
            group.cancelAll()
            try await group.waitForAll()
        }
    }

    /// Runs `work`, but gives it only a grace period to finish once the process is told to stop.
    ///
    /// After that period, `work` is cancelled and its result is dropped.
    ///
    /// - Parameter delay: A closure that sleeps for the grace period.
    package static func abandoning<Value: Sendable>(
        after delay: @escaping @Sendable () async throws -> Void,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup { group in
            defer { group.cancelAll() }
            group.addTask(operation: work)
            group.addTask {
                await wait()
                try Task.checkCancellation()
                try await delay()
                throw CancellationError()
            }
            guard let value = try await group.next() else { throw CancellationError() }
            return value
        }
    }
}
