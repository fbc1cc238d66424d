import ClusterInterface
import Synchronization

/// Runs work on the calling task, and something else before it.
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
