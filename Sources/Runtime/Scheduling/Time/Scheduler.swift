internal import ClusterInterface
internal import Machine
package import MetricsModel
package import PromQL
internal import Synchronization

/// Limits the number of running query threads to the number of cores.
///
/// Any further query threads wait. The next time slice goes to the tenant that has recently used the least compute
/// time. Within a tenant, rule evaluations and client queries form two groups, and the slice goes to the group that has
/// used less time. Within a group, small queries come first. Queries that have been slowed down
/// (``ScheduledQuery/slowDown()``) come after all others. A long query yields its core at the points where it checks
/// whether it must abort.
package final class Scheduler: Sendable {
    private struct Waiting {
        let query: ScheduledQuery
        /// Whether the waiter is a thread that yielded in the middle of its work.
        let isParked: Bool
        /// The key with which ``abandon(_:)`` finds this waiter; nil if the wait cannot be abandoned.
        let ticket: ObjectIdentifier?
        /// Called with true when the query gets a core, or with false if the wait was abandoned.
        let wake: @Sendable (Bool) -> Void
    }

    private struct State {
        /// The number of idle cores; while any core is idle, no work is waiting.
        var idle: Int
        /// The waiting work, in order of arrival.
        var waiting: [Waiting] = []
        var balance = RuleBalance()

        var parkedCount: Int { waiting.reduce(0) { $0 + ($1.isParked ? 1 : 0) } }
    }

    /// The time slice in nanoseconds, after which a running thread checks for waiting queries.
    static let slice: Int64 = 2_000_000

    package let cores: Int
    /// The maximum number of threads that may be paused after yielding their core; at this limit, no more threads
    /// yield.
    private let maximumParked: Int
    private let use: TenantUse
    private let state: Mutex<State>

    package init(cores: Int, maximumParked: Int, use: TenantUse) {
        self.cores = cores
        self.maximumParked = maximumParked
        self.use = use
        state = Mutex(State(idle: cores))
    }

    var waitingCount: Int { state.withLock { $0.waiting.count } }

    /// Creates the scheduling state for a query, without starting it.
    ///
    /// - Parameter helpers: Additional threads for parallel evaluation.
    package func query(
        of tenant: TenantID,
        isForRule: Bool = false,
        helpers: any EvaluationWorkers
    ) -> ScheduledQuery {
        ScheduledQuery(tenant, isForRule: isForRule, self, helpers)
    }

    /// Requests a core for the query, and calls `wake` with true once it is granted.
    func enter(
        _ query: ScheduledQuery,
        isParked: Bool = false,
        ticket: ObjectIdentifier? = nil,
        wake: @escaping @Sendable (Bool) -> Void
    ) {
        let mayStart = state.withLock { state in
            guard state.idle > 0 else {
                state.waiting.append(
                    Waiting(query: query, isParked: isParked, ticket: ticket, wake: wake)
                )
                return false
            }
            state.idle -= 1
            query.start()
            return true
        }
        if mayStart { wake(true) }
    }

    /// Removes the request with this ticket if it still waits for a core, and calls its `wake` with false.
    ///
    /// Other requests of the same query keep waiting, because a query may cancel one of its parts and need the others.
    func abandon(_ ticket: ObjectIdentifier) {
        let abandoned = state.withLock { state -> Waiting? in
            let index = state.waiting.firstIndex { $0.ticket == ticket }
            return index.map { state.waiting.remove(at: $0) }
        }
        abandoned?.wake(false)
    }

    /// Takes up to `count` idle cores for additional threads of a query, and returns the number of cores taken.
    func takeIdle(_ count: Int, _ query: ScheduledQuery) -> Int {
        state.withLock { state in
            let taken = min(count, state.idle)
            state.idle -= taken
            for _ in 0..<taken { query.start() }
            return taken
        }
    }

    func leave(_ query: ScheduledQuery) {
        let next = state.withLock { state -> Waiting? in
            count(query.stop(), of: query, &state)
            guard let index = best(state) else {
                state.idle += 1
                return nil
            }
            return begin(index, &state)
        }
        next?.wake(true)
    }

    /// Yields the core if a waiting query has higher priority, and then blocks until the caller gets a core again.
    func giveWay(_ query: ScheduledQuery) {
        let own = Semaphore()
        let next = state.withLock { state -> Waiting? in
            count(query.take(), of: query, &state)
            guard let index = best(state),
                rank(state.waiting[index].query, state) < rank(query, state),
                state.parkedCount < maximumParked
            else { return nil }
            let next = begin(index, &state)
            count(query.stop(), of: query, &state)
            state.waiting.append(
                Waiting(query: query, isParked: true, ticket: nil, wake: { _ in own.signal() })
            )
            return next
        }
        guard let next else { return }
        next.wake(true)
        own.wait()
    }

    private func begin(_ index: Int, _ state: inout State) -> Waiting {
        let next = state.waiting.remove(at: index)
        next.query.start()
        return next
    }

    /// Adds `time` nanoseconds of a query's compute time to its tenant's usage.
    private func count(_ time: Int64, of query: ScheduledQuery, _ state: inout State) {
        use.add(time, to: query.tenant)
        state.balance.add(time, of: query.tenant, byRule: query.isForRule)
    }

    /// The index of the waiter that gets a core next: the earliest of those with the lowest `rank`.
    private func best(_ state: State) -> Int? {
        let ranks = state.waiting.map { rank($0.query, state) }
        return ranks.indices.min { ranks[$0] < ranks[$1] }
    }

    private func rank(
        _ query: ScheduledQuery,
        _ state: State
    ) -> (slow: Int, tenant: Int64, side: Int, query: Int) {
        let isAhead = state.balance.areRulesAhead(of: query.tenant) == query.isForRule
        return (
            query.isSlow ? 1 : 0, use.time(of: query.tenant), isAhead ? 1 : 0, query.isSmall ? 0 : 1
        )
    }
}
