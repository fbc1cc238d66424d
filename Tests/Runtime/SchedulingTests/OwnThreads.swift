import ClusterInterface
import Foundation
import PromQL

/// Starts a thread for each call, which may block, unlike those of Swift's pool.
struct OwnThreads: WorkerPool, EvaluationWorkers {
    let count = 4

    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            Thread { continuation.resume(with: Result { try work() }) }.start()
        }
    }

    func submit(_ work: @escaping @Sendable (Bool) -> Void) { Thread { work(true) }.start() }

    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        let ends = DispatchSemaphore(value: 0)
        for index in 0..<count {
            Thread {
                body(index)
                ends.signal()
            }.start()
        }
        for _ in 0..<count { ends.wait() }
    }
}
