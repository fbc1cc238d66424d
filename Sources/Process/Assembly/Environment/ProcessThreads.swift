package import ClusterInterface
package import MetricsModel
package import PromQL
package import Scheduling

/// Starts the threads on which the roles of a process compute.
package protocol ProcessThreads: Sendable {
    /// Returns the executor for the tasks of a tenant; nil for the default executor.
    typealias Executors = @Sendable (TenantID) -> (any TaskExecutor)?

    /// - Parameter spare: The number of additional threads, which hold the queries that the scheduler has paused.
    func start(count: Int, spare: Int) -> any WorkerPool & EvaluationWorkers

    /// Starts threads of low priority.
    func startInBackground(count: Int) -> any WorkerPool

    /// Starts the threads that the requests of all tenants share.
    ///
    /// - Returns: Two sets of executors: `any` is for work of any length, and `shortWork` is for small writes.
    func startForTenants(cores: Int, use: TenantUse) -> (any: Executors, shortWork: Executors)

    /// Stops all threads, and returns when their current work has finished.
    func stop() async
}
