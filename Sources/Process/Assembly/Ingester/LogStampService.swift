internal import BackgroundWork
internal import ClusterInterface
internal import LocalFiles
internal import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Advances the stamp of the write-ahead log whenever the log has grown, so that an older copy of the disk can be
/// detected.
///
/// The stamp is a number that is saved with the log and that only increases.
struct LogStampService: Service {
    let node: IngesterNode
    let clock: any ProcessClock
    let logger: Logger
    /// Whether the log's stamp has been compared with the stamp in the store; the log's stamp must not advance before
    /// that.
    let isCompared: @Sendable () -> Bool

    private static let interval = Duration.seconds(1)
    private static let reminderInterval = Duration.seconds(600)

    func run() async throws {
        var stamped: LogPosition?
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        await PeriodicJob(every: Self.interval, on: clock).run {
            let end = node.logEnd
            guard end != stamped, isCompared() else { return }
            do {
                // Derive the stamp from the wall clock. The next stamp of a restored disk is then higher than any stamp
                // that another copy of that disk has written.
                let now = clock.wallClock
                try await node.saveIdentity { state in
                    state.stamp = max(state.stamp + 1, now)
                    node.skippedStamps.end(at: state.stamp)
                }
                stamped = end
            } catch {
                guard !Task.isCancelled, reminder.isDue(while: true) else { return }
                logger.warning(
                    "cannot save the state of the log",
                    metadata: ["error": "\(error)"]
                )
            }
        }
    }
}
