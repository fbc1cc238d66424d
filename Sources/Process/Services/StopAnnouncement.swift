internal import BackgroundWork
internal import ServiceLifecycle
internal import Telemetry

/// Announces that the process is stopping, and keeps it serving requests until load balancers have noticed.
struct StopAnnouncement: Service {
    let readiness: Readiness
    let delay: Duration

    func run() async throws {
        await GracefulStop.wait()
        readiness.beginStop()
        try? await Task.sleep(for: delay)
    }
}
