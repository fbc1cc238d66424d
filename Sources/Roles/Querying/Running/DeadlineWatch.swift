internal import Synchronization

/// Ends queries at their deadline.
///
/// A single task serves all queries and sleeps until the earliest deadline, because a separate timer would cost more
/// than running a small query.
final class DeadlineWatch: Sendable {
    private struct Query {
        let deadline: QueryDeadline
        let end: @Sendable () -> Void
    }

    private struct State {
        var nextID = 0
        var queries: [Int: Query] = [:]
        /// The time at which the task that waits for the first deadline wakes up; nil if there is no such task.
        var wake: Duration?
        var sleeper: Task<Void, Never>?
    }

    /// Returns the time that has passed since the watch was created; all times of the watch are measured this way.
    private let now: @Sendable () -> Duration
    private let waitUntil: @Sendable (Duration) async throws -> Void
    private let executor: (any TaskExecutor)?
    private let state = Mutex(State())

    /// - Parameter executor: Runs the task that sleeps; nil for the global executor.
    init(clock: some Clock<Duration>, executor: (any TaskExecutor)? = nil) {
        let start = clock.now
        now = { start.duration(to: clock.now) }
        waitUntil = { try await clock.sleep(until: start.advanced(by: $0), tolerance: nil) }
        self.executor = executor
    }

    deinit { state.withLock { $0.sleeper }?.cancel() }

    /// Creates a deadline on the clock of this watch.
    ///
    /// The watch enforces the deadline only once the caller has registered it with ``add(_:end:)``.
    func deadline(after timeout: Duration) -> QueryDeadline {
        QueryDeadline(timeout: timeout, now: now)
    }

    /// The number of queries that are watched.
    var count: Int { state.withLock { $0.queries.count } }

    /// Watches a query until it is removed.
    ///
    /// - Parameter end: Called once if the deadline passes.
    func add(_ deadline: QueryDeadline, end: @escaping @Sendable () -> Void) -> Int {
        let (id, isFirst) = state.withLock { state in
            state.nextID += 1
            state.queries[state.nextID] = Query(deadline: deadline, end: end)
            return (state.nextID, Self.isFirst(deadline.end, &state))
        }
        if isFirst { sleep(until: deadline.end) }
        return id
    }

    func remove(_ id: Int) { state.withLock { $0.queries[id] = nil } }

    /// Moves the wake-up time to `time` if that is earlier, or if no wake-up is planned.
    ///
    /// - Returns: Whether the wake-up time changed, in which case the caller must start a new task.
    private static func isFirst(_ time: Duration, _ state: inout State) -> Bool {
        if let wake = state.wake, wake <= time { return false }
        state.wake = time
        return true
    }

    /// Starts a task that ends overdue queries at the given time.
    ///
    /// The task is detached because it outlives the query that started it. It replaces any task that would wake up
    /// later.
    private func sleep(until time: Duration) {
        let superseded = state.withLock { state -> Task<Void, Never>? in
            guard state.wake == time else { return nil }
            let task = Task<Void, Never>.detached(executorPreference: executor) {
                [weak self, waitUntil] in
                guard (try? await waitUntil(time)) != nil else { return }
                self?.wake(from: time)
            }
            return exchange(&state.sleeper, with: task)
        }
        superseded?.cancel()
    }

    private func wake(from time: Duration) {
        let now = max(time, now())
        let (over, next) = state.withLock { state in
            let over = state.queries.filter { $0.value.deadline.end <= now }
            for id in over.keys { state.queries[id] = nil }
            guard state.wake == time else { return (over, Duration?.none) }
            state.wake = state.queries.values.map(\.deadline.end).min()
            return (over, state.wake)
        }
        for query in over.values {
            query.deadline.expire()
            query.end()
        }
        if let next { sleep(until: next) }
    }
}
