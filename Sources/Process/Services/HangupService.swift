internal import Logging
internal import ServiceLifecycle
internal import UnixSignals

/// Reloads files on SIGHUP.
struct HangupService: Service {
    let logger: Logger
    /// Reloads the files that are polled only at long intervals; all other files are reloaded within seconds without a
    /// signal.
    let reload: @Sendable () -> Void

    func run() async throws {
        await cancelWhenGracefulShutdown {
            for await _ in await UnixSignalsSequence(trapping: .sighup) {
                logger.info(
                    "reloading limits, rules, certificates and key sets; other settings need a restart"
                )
                reload()
            }
        }
    }
}
