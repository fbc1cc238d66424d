internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import ServiceLifecycle
internal import Telemetry

/// Follows the terms of the database, and reports when it has lost commits.
///
/// A term is one run of one server on one copy of the data; see `docs/design/failover.md`.
struct TermWatch: Service {
    let follower: StoreFollower
    /// Whether the ingester of this process has checked its flushed blocks in the given term.
    let hasChecked: @Sendable (_ term: String) -> Bool
    let clock: any ProcessClock
    let logger: Logger

    private let wentBack = Gauge(
        label: "engram_store_went_back_timestamp_seconds",
        help: "When the database was last found to have lost commits; 0 if it was not."
    )

    private static let tick = Duration.milliseconds(250)
    /// The number of ticks between two checks of the database.
    ///
    /// While queries are waiting for a check, the database is checked at every tick instead.
    private static let ticksPerLook = 4
    private static let reminderInterval = Duration.seconds(600)

    func run() async throws {
        var ticks = 0
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        await PeriodicJob(every: Self.tick, startsAtOnce: true, on: clock).run {
            defer { ticks += 1 }
            guard ticks % Self.ticksPerLook == 0 || follower.isAwaited else { return }
            do {
                tell(try await follower.look(isCheckedLocally: hasChecked))
                _ = reminder.isDue(while: false)
            } catch {
                // Log only if the database refused the check. Other services report a store that does not answer, or
                // that has no schema yet.
                guard let cause = (error as? StoreError)?.refusal, reminder.isDue(while: true)
                else { return }
                logger.error("the database cannot be used", metadata: ["error": "\(cause)"])
            }
        }
    }

    private func tell(_ report: StoreFollower.Report) {
        if let time = report.status.wentBackAt { wentBack.record(Double(time) / 1000) }
        if let lost = report.lostMark {
            logger.error(
                "the database went back to an earlier state; ingesters store again what they have kept",
                metadata: ["had_reached": "\(CalendarDate.text(milliseconds: lost.progress))"]
            )
        } else if report.isNewTerm {
            logger.info("the database was restarted or replaced")
        }
        for ingester in report.givenUp {
            logger.error(
                "an ingester has not stored again what the database may have lost",
                metadata: [
                    "instance": "\(ingester.instance)",
                    "from": "\(CalendarDate.text(milliseconds: ingester.range.start))",
                    "to": "\(CalendarDate.text(milliseconds: ingester.range.end))",
                ]
            )
        }
        for instance in report.removed {
            logger.warning(
                "removed a dead ingester from the ring; if it returns with its disk, it stores its samples",
                metadata: ["instance": "\(instance)"]
            )
        }
    }
}
