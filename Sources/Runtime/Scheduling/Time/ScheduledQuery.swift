package import ClusterInterface
internal import Glibc
internal import Machine
package import MetricsModel
internal import PromQL
internal import Synchronization

/// The scheduling state of one query whose threads are running or waiting for a core.
///
/// The ``Scheduler`` holds its own lock when it calls the methods of this class.
package final class ScheduledQuery: EvaluationWorkers {
    private struct State {
        /// The number of threads that are running.
        var running = 0
        /// The clock reading in nanoseconds up to which compute time has been added to `computed` and `untaken`.
        var counted: Int64 = 0
        /// The total compute time of all threads, in nanoseconds.
        var computed: Int64 = 0
        /// The compute time in nanoseconds that the scheduler has not collected yet.
        var untaken: Int64 = 0

        mutating func count(_ now: Int64) {
            let time = Int64(running) * (now - counted)
            counted = now
            computed += time
            untaken += time
        }

        mutating func take(_ now: Int64) -> Int64 {
            count(now)
            defer { untaken = 0 }
            return untaken
        }
    }

    package let tenant: TenantID
    let isForRule: Bool
    private let scheduler: Scheduler
    private let helpers: any EvaluationWorkers
    private let state = Mutex(State())
    /// The clock reading in nanoseconds at which this query next checks whether other queries are waiting.
    ///
    /// The value is `Int64.max` while this query is not running.
    private let nextLook = Atomic(Int64.max)
    private let sizeOfWork = Atomic(0)
    private let isSlowedDown = Atomic(false)

    /// The sample count up to which a query counts as small; a query of this size takes some tens of milliseconds.
    private static let smallSize = 1 << 20

    init(
        _ tenant: TenantID,
        isForRule: Bool,
        _ scheduler: Scheduler,
        _ helpers: any EvaluationWorkers
    ) {
        self.tenant = tenant
        self.isForRule = isForRule
        self.scheduler = scheduler
        self.helpers = helpers
    }

    /// Runs the body on a thread of the pool when it is the query's turn, unless the task is cancelled first.
    ///
    /// When the call returns, no thread of the pool holds the body or its result.
    ///
    /// - Parameter size: The approximate number of samples to process; a tenant's small queries run before its large
    ///   ones.
    package func run<Value: Sendable>(
        on workers: any WorkerPool,
        size: Int = 0,
        _ body: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        sizeOfWork.store(size, ordering: .relaxed)
        let (work, outcome) = (SharedSlot(body), SharedSlot<Result<Value, any Error>>())
        defer { work.take() }
        let ticket = ObjectIdentifier(outcome)
        await withTaskCancellationHandler {
            await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
                scheduler.enter(self, ticket: ticket) { [scheduler] mayCompute in
                    guard mayCompute else {
                        outcome.put(.failure(SchedulingError.cancelled))
                        return continuation.resume()
                    }
                    workers.submit { mayRun in
                        if mayRun, let body = work.value { outcome.put(Result(catching: body)) }
                        scheduler.leave(self)
                        continuation.resume()
                    }
                }
                if Task.isCancelled { scheduler.abandon(ticket) }
            }
        } onCancel: {
            scheduler.abandon(ticket)
        }
        // There is no outcome if the pool has stopped.
        guard let result = outcome.take() else { throw CancellationError() }
        return try result.get()
    }

    /// Lets other queries run first if the scheduler gives them a higher priority.
    ///
    /// Call it often from each thread that evaluates the query, but never while holding a lock.
    package func giveWay() {
        let now = Self.now
        guard now >= nextLook.load(ordering: .relaxed) else { return }
        nextLook.store(now + Scheduler.slice, ordering: .relaxed)
        scheduler.giveWay(self)
    }

    var count: Int { min(scheduler.cores, helpers.count) }

    /// Runs `body` for each index in parallel, on the caller's core and on the cores that are idle now.
    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        let more = scheduler.takeIdle(max(0, min(self.count, count) - 1), self)
        guard more > 0 else { return SerialWorkers().forEach(count, body) }
        let next = NextIndex()
        // Each thread releases its core as soon as no indices are left, so that it does not occupy a core while it
        // waits for the other threads.
        helpers.forEach(1 + more) { [scheduler] _ in
            while let index = next.take(below: count) { body(index) }
            scheduler.leave(self)
        }
        let own = Semaphore()
        scheduler.enter(self, isParked: true) { _ in own.signal() }
        own.wait()
    }

    /// The total compute time of all threads, up to the scheduler's last update.
    package var computed: Duration { .nanoseconds(state.withLock { $0.computed }) }

    /// Gives the query the lowest priority, so that it runs only while no normal query waits for a core.
    package func slowDown() { isSlowedDown.store(true, ordering: .relaxed) }

    package var isSlow: Bool { isSlowedDown.load(ordering: .relaxed) }

    var isSmall: Bool { sizeOfWork.load(ordering: .relaxed) <= Self.smallSize }

    func start() {
        let now = Self.now
        state.withLock { state in
            state.count(now)
            state.running += 1
            nextLook.store(now + Scheduler.slice, ordering: .relaxed)
        }
    }

    /// Records that a thread has stopped computing.
    ///
    /// - Returns: The nanoseconds that the threads have computed since the last call of this method or ``take()``.
    func stop() -> Int64 {
        state.withLock { state in
            let time = state.take(Self.now)
            state.running -= 1
            if state.running == 0 { nextLook.store(.max, ordering: .relaxed) }
            return time
        }
    }

    /// Returns the compute time in nanoseconds since the last call of this method or ``stop()``.
    func take() -> Int64 { state.withLock { $0.take(Self.now) } }

    private static var now: Int64 {
        var time = timespec()
        clock_gettime(CLOCK_MONOTONIC, &time)
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}

/// Hands out the indices of a loop to several threads.
private final class NextIndex: Sendable {
    private let next = Atomic(0)

    func take(below count: Int) -> Int? {
        let index = next.wrappingAdd(1, ordering: .relaxed).oldValue
        return index < count ? index : nil
    }
}
