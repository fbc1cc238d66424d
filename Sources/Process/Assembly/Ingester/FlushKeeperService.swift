internal import BackgroundWork
internal import ClusterInterface
internal import Ingestion
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import Telemetry

/// Checks every second that the database still has the blocks that this ingester has flushed, and logs the findings.
struct FlushKeeperService: Service {
    let keeper: FlushKeeper
    /// The ingester's steps for recovering the ring after a database failover; nil if the ingester is not a member of a
    /// ring.
    let ring: (any RingRecovery)?
    let mayCheck: @Sendable () -> Bool
    let clock: any ProcessClock
    let logger: Logger

    private static let interval = Duration.seconds(1)
    private static let reminderInterval = Duration.seconds(600)

    func run() async throws {
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        let job = PeriodicJob(every: Self.interval, jitter: 0.7...1, startsAtOnce: true, on: clock)
        await job.run { await check(&reminder) }
        // Check once more before stopping, so that the last flush gets its receipt. A receipt records a position in the
        // database's history at which the flush is known to be committed.
        reminder = Reminder(every: Self.reminderInterval, on: clock)
        await check(&reminder)
    }

    /// - Parameter reminder: Limits how often the warning is logged.
    private func check(_ reminder: inout Reminder) async {
        guard mayCheck() else { return }
        var failure: String?
        do {
            let report = try await keeper.check(on: ring)
            tell(report)
            failure = report.archiveFailure
        } catch {
            // Log only if the database refused the check, because other services report a store that does not answer. A
            // cancelled check is not logged either, because a final check follows it.
            guard !Task.isCancelled else { return }
            failure = (error as? StoreError)?.refusal
        }
        guard let failure, reminder.isDue(while: true) else { return }
        logger.warning(
            "flushed blocks are not protected against a failover of the database",
            metadata: ["error": "\(failure)"]
        )
    }

    private func tell(_ report: FlushKeeper.Report) {
        if report.wentBack {
            logger.error(
                "the database went back to an earlier state; stored again what was kept",
                metadata: ["blocks": "\(report.blocksStoredAgain)"]
            )
        }
        for deletion in report.deletionsOrderedAgain {
            logger.warning(
                "repeated a deletion request that the database had lost",
                metadata: [
                    "tenant": "\(deletion.tenant)", "former_number": "\(deletion.number)",
                ]
            )
        }
        for (tenant, cause) in report.refusals.sorted(by: { $0.key < $1.key }) {
            logger.error(
                "the database has lost blocks of a tenant and refuses to store them again; trying again every second",
                metadata: ["tenant": "\(tenant)", "error": "\(cause)"]
            )
        }
        for loss in report.losses {
            logger.error(
                "the database has lost blocks or deletion requests that this ingester no longer keeps",
                metadata: [
                    "tenant": "\(loss.tenant?.name ?? "all")",
                    "from": "\(CalendarDate.text(milliseconds: loss.range.start))",
                    "to": "\(CalendarDate.text(milliseconds: loss.range.end))",
                ]
            )
        }
    }
}
