internal import CoreMetrics
internal import MetricsModel
internal import Synchronization

/// Enforces the in-flight limit by making requests wait in a ``RequestQueue``.
final class RequestLimiter: Sendable {
    private struct Waiter {
        let id: Int
        let continuation: CheckedContinuation<Void, any Error>
    }

    /// The maximum number of waiting requests of one tenant.
    private static let maximumWaiting = 10_000

    private let queue: Mutex<RequestQueue<Waiter>>
    private let lastID = Atomic(0)
    private let waiting: Meter

    init(limit: Int, waiting: Meter) {
        queue = Mutex(RequestQueue(limit: limit))
        self.waiting = waiting
    }

    /// Waits for the tenant's turn, then runs the body.
    func run<Value>(for tenant: TenantID?, _ body: () async throws -> Value) async throws -> Value {
        if !queue.withLock({ $0.begin(for: tenant) }) { try await wait(for: tenant) }
        defer { queue.withLock { $0.end(for: tenant) }?.continuation.resume() }
        return try await body()
    }

    private func wait(for tenant: TenantID?) async throws {
        let id = lastID.add(1, ordering: .relaxed).newValue
        waiting.increment()
        defer { waiting.decrement() }
        try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation {
                add(Waiter(id: id, continuation: $0), for: tenant)
            }
        } onCancel: {
            queue.withLock { $0.remove(for: tenant) { $0.id == id } }?
                .continuation.resume(throwing: CancellationError())
        }
    }

    private func add(_ waiter: Waiter, for tenant: TenantID?) {
        let result = queue.withLock { queue -> Result<Void, any Error>? in
            if Task.isCancelled { return .failure(CancellationError()) }
            if queue.begin(for: tenant) { return .success(()) }
            guard queue.waitingCount(of: tenant) < Self.maximumWaiting else {
                let cause = "\(Self.maximumWaiting) requests wait already; see objects.concurrency"
                return .failure(AttemptFailure(.fault, cause))
            }
            queue.add(waiter, for: tenant)
            return nil
        }
        if let result { waiter.continuation.resume(with: result) }
    }
}
