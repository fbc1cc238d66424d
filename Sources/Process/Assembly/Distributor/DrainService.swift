internal import BackgroundWork
internal import Distribution
internal import ServiceLifecycle

/// Before the process stops, waits for the replica writes that are still in progress after their requests were
/// answered.
struct DrainService: Service {
    let distributor: Distributor

    func run() async throws {
        await GracefulStop.wait()
        await distributor.waitForBackgroundWrites()
    }
}
