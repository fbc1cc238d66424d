internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// Tracks the thread pools of all roles of a process, so that the pools can be stopped together.
final class ThreadPools: ProcessThreads {
    private let pools = Mutex<[WorkerThreads]>([])

    func start(count: Int, spare: Int) -> any WorkerPool & EvaluationWorkers {
        let pool = WorkerThreads(count: count, spare: spare)
        pools.withLock { $0.append(pool) }
        return pool
    }

    func startInBackground(count: Int) -> any WorkerPool {
        BackgroundThreads(start(count: count, spare: 0))
    }

    func startForTenants(cores: Int, use: TenantUse) -> (any: Executors, shortWork: Executors) {
        let threads = TenantThreads(
            cores: cores,
            threads: start(count: cores, spare: 0),
            spareThreads: start(count: TenantThreads.spareCount, spare: 0),
            use: use
        )
        return (threads.executor, threads.executorBesideOthers)
    }

    func stop() async {
        // A pool fails only if it has been stopped before.
        for pool in pools.withLock({ $0 }) { try? await pool.stop() }
    }
}
