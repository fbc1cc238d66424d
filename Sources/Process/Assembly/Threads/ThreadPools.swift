internal import Synchronization

/// The pools of threads that the roles of a process have, so that they can be stopped together.
final class ThreadPools: Sendable {
    private let pools = Mutex<[WorkerThreads]>([])

    func start(count: Int, spare: Int = 0) -> WorkerThreads {
        let pool = WorkerThreads(count: count, spare: spare)
        pools.withLock { $0.append(pool) }
        return pool
    }

    /// Returns when the work that runs has ended.
    func stop() async {
        // A pool fails only if it has been stopped before.
        for pool in pools.withLock({ $0 }) { try? await pool.stop() }
    }
}
