import ClusterInterface
import Synchronization

/// A worker pool that first calls the closure given to `interrupt`, and then runs the work on the calling task.
final class InterruptedWorkers: WorkerPool {
    private let interruption = Mutex<(@Sendable () async throws -> Void)?>(nil)

    func interrupt(_ interruption: (@Sendable () async throws -> Void)?) {
        self.interruption.withLock { $0 = interruption }
    }

    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await interruption.withLock { $0 }?()
        return try work()
    }
}
