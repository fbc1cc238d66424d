internal import ClusterInterface
internal import NIOConcurrencyHelpers
internal import NIOPosix
internal import PromQL
internal import Scheduling
internal import Synchronization

/// Threads for long computations, usually one for each core.
package struct WorkerThreads: WorkerPool, EvaluationWorkers {
    private let threads: NIOThreadPool
    let count: Int

    /// - Parameters:
    ///   - count: The number of threads that share the calls of ``forEach(_:_:)``.
    ///   - spare: The number of additional threads, which hold the queries that the scheduler has paused.
    package init(count: Int, spare: Int = 0) {
        self.count = max(1, count)
        threads = NIOThreadPool(numberOfThreads: self.count + spare)
        threads.start()
    }

    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        // The thread may still retain its closure after the caller has resumed. So pass the work and the result through
        // slots that are emptied when they are read. The closure then keeps neither the work nor the result alive.
        let (work, result) = (SharedSlot(work), SharedSlot<Value>())
        try await threads.runIfActive { if let work = work.take() { result.put(try work()) } }
        guard let value = result.take() else { throw CancellationError() }
        return value
    }

    func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void) {
        threads.submit { state in
            if case .active = state { work(true) } else { work(false) }
        }
    }

    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        let run = SharedRun(count, body)
        for _ in 1..<max(1, min(self.count, count)) {
            threads.submit { state in
                if case .active = state { run.help() }
            }
        }
        run.help()
        run.waitForHelpers()
    }

    func stop() async throws { try await threads.shutdownGracefully() }
}

/// The iterations of one loop, shared by several threads.
///
/// The calling thread runs every iteration that no other thread has taken. So it never waits for a thread that has not
/// begun: if all threads are busy, it runs all iterations itself.
private final class SharedRun: Sendable {
    private let count: Int
    /// The body of the loop, released when the loop ends, because a busy pool may keep this object in its queue after
    /// that.
    private let body: SharedSlot<@Sendable (Int) -> Void>
    private let next = Atomic(0)
    /// The number of threads inside ``help()``; the thread that started the loop is not counted while it waits for the
    /// others.
    private let helpers = Mutex(0)
    private let idle = ConditionLock(value: 0)

    init(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        self.count = count
        self.body = SharedSlot(body)
    }

    func help() {
        guard next.load(ordering: .relaxed) < count else { return }
        change(by: 1)
        while true {
            let index = next.wrappingAdd(1, ordering: .relaxed).oldValue
            guard index < count else { break }
            body.value?(index)
        }
        change(by: -1)
    }

    /// Waits until all iterations have finished; call it only after all of them have been started.
    func waitForHelpers() {
        idle.lock(whenValue: 0)
        idle.unlock()
        body.take()
    }

    private func change(by difference: Int) {
        helpers.withLock { helpers in
            helpers += difference
            idle.lock()
            idle.unlock(withValue: helpers == 0 ? 0 : 1)
        }
    }
}
