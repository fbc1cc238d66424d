internal import BackgroundWork
internal import Distribution
internal import ServiceLifecycle

/// Delays shutdown until all writes to replicas have finished.
///
/// A write to a slow replica may still be running after the client has received its response.
struct DrainService: Service {
    let distributor: Distributor

    func run() async throws {
        await GracefulStop.wait()
        await distributor.waitForBackgroundWrites()
    }
}
