import Synchronization
import Telemetry

/// Runs blocking calls on a few dedicated threads, each with its own worker, such as a connection.
///
/// Dedicated threads are needed because Swift's cooperative pool has only one thread per core, and those threads must
/// never block on a database.
package final class BlockingPool<Worker>: Sendable {
    private let queue = WorkQueue<Worker>()
    private let threads: BlockingThreads

    /// Starts a thread for each worker.
    ///
    /// - Parameter afterEach: Called on the thread after each call, also if the call has failed.
    package init(
        _ workers: sending [Worker],
        afterEach: @escaping @Sendable (Worker, WorkQueue<Worker>) -> Void = { _, _ in }
    ) {
        let count = workers.count
        let idle = Mutex(workers)
        threads = BlockingThreads(count: count) { [queue] in
            guard let worker = idle.withLock({ $0.popLast() }) else { return }
            while queue.doNext(worker) { afterEach(worker, queue) }
        }
    }

    deinit { queue.close(threadCount: threads.count, finishesWaiting: false) }

    /// Runs `work` on one of the threads, unless the task is cancelled first.
    ///
    /// - Parameters:
    ///   - limit: A timeout closure that runs while the call waits. If it throws before `work` has begun, the call
    ///     fails with its error.
    ///   - prepare: Called on the thread before `work`. While `prepare` runs, the call still counts as waiting, so it
    ///     can be cancelled or time out.
    /// - Throws: The errors of the three closures, `CancellationError`, and ``StoreError/unavailable(_:)`` if the pool
    ///   is closed or too many calls wait.
    package func run<Value: Sendable>(
        within limit: (@Sendable () async throws -> Void)? = nil,
        preparing prepare: @escaping @Sendable (Worker) throws -> Void = { _ in },
        _ work: @escaping @Sendable (Worker) throws -> Value
    ) async throws -> Value {
        let id = try queue.reserve()
        return try await withTaskCancellationHandler {
            guard let limit else { return try await finish(prepare, work, id) }
            return try await withThrowingTaskGroup(of: Void.self) { group in
                defer { group.cancelAll() }
                group.addTask { await self.giveUp(id, after: limit) }
                return try await finish(prepare, work, id)
            }
        } onCancel: {
            queue.giveUp(id, CancellationError())
        }
    }

    /// Ends the threads after their current work.
    ///
    /// - Parameter finishesWaiting: Whether calls that are still waiting for a thread are run first; otherwise they
    ///   fail.
    package func close(finishesWaiting: Bool = false) async {
        queue.close(threadCount: threads.count, finishesWaiting: finishesWaiting)
        await threads.waitUntilEnded()
    }

    private func finish<Value: Sendable>(
        _ prepare: @escaping @Sendable (Worker) throws -> Void,
        _ work: @escaping @Sendable (Worker) throws -> Value,
        _ id: UInt64
    ) async throws -> Value {
        // Begin the span here, so that it includes the wait for a connection.
        try await traced("store") { span in
            try await withCheckedThrowingContinuation { continuation in
                let job = WorkQueue<Worker>.Job(
                    prepare: prepare,
                    run: { worker in
                        continuation.resume(with: within(span) { Result { try work(worker) } })
                    },
                    fail: { continuation.resume(throwing: $0) }
                )
                queue.handIn(job, for: id)
            }
        }
    }

    /// Fails the call if `limit` throws before the work has begun.
    private func giveUp(_ id: UInt64, after limit: @Sendable () async throws -> Void) async {
        do { try await limit() } catch { queue.giveUp(id, error) }
    }
}
