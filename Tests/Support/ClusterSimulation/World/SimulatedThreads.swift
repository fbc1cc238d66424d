internal import Assembly
internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// Runs all computations of a process on the only thread of the simulation.
struct SimulatedThreads: ProcessThreads, WorkerPool, EvaluationWorkers {
    let simulator: Simulator

    var count: Int { 1 }

    func start(count: Int, spare: Int) -> any WorkerPool & EvaluationWorkers { self }
    func startInBackground(count: Int) -> any WorkerPool { self }
    func startForTenants(cores: Int, use: TenantUse) -> (any: Executors, shortWork: Executors) {
        ({ _ in simulator }, { _ in simulator })
    }
    func stop() {}

    func run<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value
    { try work() }

    func submit(_ work: @escaping @Sendable (_ mayRun: Bool) -> Void) { work(true) }

    func forEach(_ count: Int, _ body: @escaping @Sendable (Int) -> Void) {
        SerialWorkers().forEach(count, body)
    }
}
