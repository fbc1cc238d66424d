package import ClusterInterface
package import CoreMetrics
package import MetricsModel
internal import Synchronization

/// Limits how many queries run at the same time.
///
/// Each tenant has its own queue. The next query comes from the tenant that has recently used the least compute time.
/// The limit is soft: a tenant with no running query may still start one, until the total reaches four times the limit.
package final class ConcurrencyLimiter: Sendable {
    private struct Waiting {
        let id: Int
        let continuation: CheckedContinuation<Bool, Never>
    }

    private struct State {
        var queue: TenantQueue<Waiting>
        var nextID = 0
        /// The number of each tenant's waiting or running queries that were submitted with `isAlone`.
        var aloneCounts: [TenantID: Int] = [:]
    }

    /// The maximum number of waiting queries per tenant; it caps the tenant's own limit.
    private let maximumWaiting: Int
    /// The table of per-tenant limits; nil if they do not apply.
    private let limits: LimitsTable?
    private let use: TenantUse
    private let waiting: Meter?
    private let state: Mutex<State>

    /// - Parameter count: The soft limit on running queries. Once it is reached, only a tenant with no running query
    ///   may start one, up to a total of four times `count`.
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
    ///
    /// - Parameter isAlone: Whether to limit the tenant to one running query at a time until this query has ended.
    package func run<Value: Sendable>(
        for tenant: TenantID,
        isAlone: Bool = false,
        _ body: () async throws -> Value
    ) async throws -> Value {
        use.begin(tenant)
        defer { use.end(tenant) }
        if isAlone { countAlone(1, of: tenant) }
        defer { if isAlone { countAlone(-1, of: tenant) } }
        try await enter(tenant)
        defer { startWaiting(atMost: 1) { $0.queue.end(tenant) } }
        return try await body()
    }

    private func enter(_ tenant: TenantID) async throws {
        let id = state.withLock { state -> Int? in
            if state.queue.begin(tenant, atMost: mostRunning(tenant, state.aloneCounts)) {
                return nil
            }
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

    /// The maximum number of queries that the tenant may run at the same time.
    private func mostRunning(_ tenant: TenantID, _ aloneCounts: [TenantID: Int]) -> Int {
        guard aloneCounts[tenant] == nil else { return 1 }
        let limit = limits?.limits(for: tenant).maxConcurrentQueries ?? 0
        return limit == 0 ? .max : limit
    }

    private func wait(_ tenant: TenantID, _ waiting: Waiting, atMost mostWaiting: Int) {
        let decided = state.withLock { state -> Bool? in
            if state.queue.begin(tenant, atMost: mostRunning(tenant, state.aloneCounts)) {
                return true
            }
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

    private func countAlone(_ change: Int, of tenant: TenantID) {
        startWaiting(atMost: .max) { state in
            let count = state.aloneCounts[tenant, default: 0] + change
            state.aloneCounts[tenant] = count == 0 ? nil : count
        }
    }

    /// Applies `change` to the state, and then starts up to `count` waiting queries that are allowed to run.
    private func startWaiting(atMost count: Int, after change: (inout State) -> Void) {
        let started = state.withLock { state in
            change(&state)
            let alone = state.aloneCounts
            var started: [Waiting] = []
            while started.count < count,
                let next = state.queue.next(
                    limit: { mostRunning($0, alone) },
                    time: { use.time(of: $0) }
                )
            {
                started.append(next.work)
            }
            return started
        }
        for one in started { one.continuation.resume(returning: true) }
    }
}
