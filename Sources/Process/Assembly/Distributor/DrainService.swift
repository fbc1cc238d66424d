internal import BackgroundWork
internal import Distribution
internal import ServiceLifecycle

/// Delays shutdown until the writes to replicas have finished, which may be after their requests were answered.
struct DrainService: Service {
    let distributor: Distributor

    func run() async throws {
        await GracefulStop.wait()
        await distributor.waitForBackgroundWrites()
    }
}
