internal import BackgroundWork
internal import ClusterInterface
internal import Distribution
internal import ServiceLifecycle

/// Periodically looks for series that several senders write through different distributors.
struct SenderComparison: Service {
    let distributor: Distributor
    let clock: any ProcessClock

    func run() async throws {
        await PeriodicJob(every: .seconds(1), on: clock).run {
            await distributor.compareSenders(at: clock.wallClock)
        }
    }
}
