internal import BackgroundWork
internal import ServiceLifecycle
internal import Telemetry

/// Announces the stop of the process, and lets it serve requests until load balancers have noticed.
struct StopAnnouncement: Service {
    let readiness: Readiness
    let delay: Duration

    func run() async throws {
        await GracefulStop.wait()
        readiness.beginStop()
        try? await Task.sleep(for: delay)
    }
}
