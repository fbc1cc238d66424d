internal import BackgroundWork
internal import ClusterInterface
internal import Distribution
internal import Logging
internal import ServiceLifecycle

/// Logs refused writes: the first one at once, then at most one line per minute for each tenant and reason.
struct RefusedWritesLog: Service {
    let distributor: Distributor
    let clock: any ProcessClock
    let logger: Logger

    func run() async throws {
        await PeriodicJob(every: .seconds(1), on: clock).run { report() }
    }

    private func report() {
        for refused in distributor.refusedWrites(uptime: clock.uptime) {
            var metadata: Logger.Metadata = [
                "reason": "\(refused.reason)", "requests": "\(refused.requests)",
                "samples": "\(refused.samples)", "error": "\(refused.error)",
            ]
            if !refused.tenant.isEmpty { metadata["tenant"] = "\(refused.tenant)" }
            logger.warning("writes refused", metadata: metadata)
        }
    }
}
