internal import BackgroundWork
internal import ClusterInterface
internal import Distribution
internal import ServiceLifecycle

/// Lets a distributor find series that it shares with the senders of other distributors.
struct SenderComparison: Service {
    let distributor: Distributor
    let clock: any ProcessClock

    func run() async throws {
        await PeriodicJob(every: .seconds(1), on: clock).run {
            await distributor.compareSenders(at: clock.wallClock)
        }
    }
}
