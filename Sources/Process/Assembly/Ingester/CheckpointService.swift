internal import BackgroundWork
internal import ClusterInterface
internal import Ingestion
internal import Logging
internal import ServiceLifecycle

/// Writes checkpoints of the write-ahead log, so that a restart is quick.
struct CheckpointService: Service {
    let ingester: Ingester
    let clock: any ProcessClock
    let logger: Logger

    /// How often the ingester checks whether a checkpoint is due.
    private static let interval = Duration.milliseconds(250)

    func run() async throws {
        await PeriodicJob(every: Self.interval, on: clock).run {
            do {
                _ = try await ingester.checkpointIfDue()
            } catch is CancellationError {
                return
            } catch {
                logger.warning(
                    "cannot write a checkpoint of the log; a restart would take longer",
                    metadata: ["error": "\(error)"]
                )
            }
        }
    }
}
