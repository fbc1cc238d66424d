/// Threads for long computations, which would block the threads that answer requests.
public protocol WorkerPool: Sendable {
    /// Runs the work on one of the pool's threads.
    ///
    /// - Throws: Any error that the work throws, or `CancellationError` if the pool has been stopped.
    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value

    /// Runs the work on one of the pool's threads, and does not wait for it.
    ///
    /// - Parameter work: The work to run; its argument is false if the pool has been stopped.
    func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void)
}

extension WorkerPool {
    public func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void) {
        Task {
            do { try await run { work(true) } } catch { work(false) }
        }
    }
}
