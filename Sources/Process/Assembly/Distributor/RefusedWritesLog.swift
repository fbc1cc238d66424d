internal import Distribution
internal import Logging
internal import Machine
internal import ServiceLifecycle

/// Logs refused writes: at once, and then one line for each tenant and reason in a minute.
struct RefusedWritesLog: Service {
    let distributor: Distributor
    let logger: Logger

    func run() async throws {
        await cancelWhenGracefulShutdown {
            while (try? await Task.sleep(for: .seconds(1))) != nil { report() }
        }
    }

    private func report() {
        for refused in distributor.refusedWrites(uptime: SystemClock().uptime) {
            var metadata: Logger.Metadata = [
                "reason": "\(refused.reason)", "requests": "\(refused.requests)",
                "samples": "\(refused.samples)", "error": "\(refused.error)",
            ]
            if !refused.tenant.isEmpty { metadata["tenant"] = "\(refused.tenant)" }
            logger.warning("writes refused", metadata: metadata)
        }
    }
}
