package import ClusterInterface
package import CoreMetrics
package import MetricsModel
internal import Synchronization

/// Limits how many queries run at the same time.
///
/// Each tenant has its own queue. The next query is that of the tenant that has computed the least lately. A tenant without a
/// running query does not wait for those of others.
package final class ConcurrencyLimiter: Sendable {
    private struct Waiting {
        let id: Int
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct State {
        var queue: TenantQueue<Waiting>
        var nextID = 0
    }

    /// Most queries of one tenant that wait, whatever its own limit is.
    private let maximumWaiting: Int
    /// The tenants' own limits; nil if they do not apply.
    private let limits: LimitsTable?
    private let use: TenantUse
    private let waiting: Meter?
    private let state: Mutex<State>

    /// - Parameter count: Most queries that run at the same time while a tenant has more than one.
    package init(
        count: Int,
        maximumWaiting: Int = .max,
        limits: LimitsTable? = nil,
        use: TenantUse,
        waiting: Meter? = nil
    ) {
        self.waiting = waiting
        self.limits = limits
        self.maximumWaiting = maximumWaiting
        self.use = use
        state = Mutex(State(queue: TenantQueue(softLimit: count, hardLimit: 4 * count)))
    }

    var waitingCount: Int { state.withLock { $0.queue.waitingCount } }

    /// Waits until the tenant may run another query, then runs the body.
    package func run<Value: Sendable>(
        for tenant: TenantID,
        _ body: () async throws -> Value
    ) async throws -> Value {
        use.begin(tenant)
        defer { use.end(tenant) }
        try await enter(tenant)
        defer { leave(tenant) }
        return try await body()
    }

    private func enter(_ tenant: TenantID) async throws {
        let id = state.withLock { state -> Int? in
            if state.queue.begin(tenant, atMost: mostRunning(tenant)) { return nil }
            state.nextID += 1
            return state.nextID
        }
        guard let id else { return }
        let mostWaiting = min(
            maximumWaiting,
            limits?.limits(for: tenant).maxOutstandingRequestsPerTenant ?? .max
        )
        waiting?.increment()
        defer { waiting?.decrement() }
        let entered = await withTaskCancellationHandler {
            await withCheckedContinuation {
                wait(tenant, Waiting(id: id, continuation: $0), atMost: mostWaiting)
            }
        } onCancel: {
            give(up: id, of: tenant)
        }
        guard entered else {
            throw Task.isCancelled
                ? SchedulingError.cancelled : SchedulingError.tooManyWaiting(limit: mostWaiting)
        }
    }

    /// The tenant's own limit on queries that run at the same time.
    private func mostRunning(_ tenant: TenantID) -> Int {
        let limit = limits?.limits(for: tenant).maxConcurrentQueries ?? 0
        return limit == 0 ? .max : limit
    }

    private func wait(_ tenant: TenantID, _ waiting: Waiting, atMost mostWaiting: Int) {
        let decided = state.withLock { state -> Bool? in
            if state.queue.begin(tenant, atMost: mostRunning(tenant)) { return true }
            guard state.queue.waitingCount(of: tenant) < mostWaiting, !Task.isCancelled else {
                return false
            }
            state.queue.add(waiting, of: tenant)
            return nil
        }
        if let decided { waiting.continuation.resume(returning: decided) }
    }

    private func give(up id: Int, of tenant: TenantID) {
        let abandoned = state.withLock { $0.queue.remove(of: tenant) { $0.id == id } }
        abandoned?.continuation.resume(returning: false)
    }

    private func leave(_ tenant: TenantID) {
        let next = state.withLock { state in
            state.queue.end(tenant)
            return state.queue.next(limit: mostRunning) { use.time(of: $0) }
        }
        next?.work.continuation.resume(returning: true)
    }
}
