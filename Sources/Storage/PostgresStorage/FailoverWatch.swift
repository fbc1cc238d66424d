package import ClusterInterface
internal import CoreMetrics
package import Logging
internal import Machine
internal import MetricsModel
internal import ServiceLifecycle
internal import StorageSchema
internal import Synchronization
internal import Telemetry

/// Tells when PostgreSQL has gone back in time, and looks for a server that has replaced the one in use.
package final class FailoverWatch: Service {
    private let store: PostgresStore
    package let follower: StoreFollower
    private let file: PositionFile?
    private let logger: Logger
    /// Whether the ingester of this process has checked a term.
    private let isCheckedLocally = Mutex<@Sendable (String) -> Bool>({ _ in true })
    private let wentBack = Gauge(
        label: "engram_store_went_back_timestamp_seconds",
        help: "When the database was last found to have lost commits; 0 if it was not."
    )
    private let writable = Gauge(
        label: "engram_store_surplus_primaries",
        help: "Servers of store.url that accept writes, beyond the one that should."
    )

    private static let tick = Duration.milliseconds(250)
    /// The database is looked at after this many ticks, and after each while queries wait.
    private static let ticksPerLook = 4
    /// The time between two visits to all servers of the URL.
    private static let surveyInterval = Duration.seconds(15)
    private static let reminderInterval = Duration.seconds(600)

    /// - Parameter timeout: How long after a loss of commits an ingester is given up.
    package init(_ store: PostgresStore, timeout: Duration, file: PositionFile?, logger: Logger) {
        self.store = store
        self.file = file
        self.logger = logger
        follower = StoreFollower(
            history: store,
            losses: store,
            timeout: Int64(timeout / .milliseconds(1)),
            uptime: { SystemClock().uptime }
        )
    }

    /// Lets queries wait for an ingester of this process that is on no ring.
    package func wait(until hasChecked: @escaping @Sendable (_ term: String) -> Bool) {
        isCheckedLocally.withLock { $0 = hasChecked }
    }

    func run() async throws {
        await cancelWhenGracefulShutdown { [self] in
            await withDiscardingTaskGroup { group in
                group.addTask { [self] in await survey() }
                await follow()
            }
        }
    }

    private func follow() async {
        var saved = file?.read()
        var ticks = 0
        var reminder = Reminder(every: Self.reminderInterval)
        repeat {
            defer { ticks += 1 }
            if let position = store.position, position != saved {
                save(position)
                saved = position
            }
            guard ticks % Self.ticksPerLook == 0 || follower.isAwaited else { continue }
            do {
                let hasChecked = isCheckedLocally.withLock { $0 }
                tell(try await follower.look(isCheckedLocally: hasChecked))
                _ = reminder.isDue(while: false)
            } catch {
                // Others tell of a store that is silent, or that has no schema yet.
                guard let cause = (error as? StoreError)?.refusal, reminder.isDue(while: true)
                else { continue }
                logger.error("the database cannot be used", metadata: ["error": "\(cause)"])
            }
        } while (try? await Task.sleep(for: Self.tick)) != nil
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
    }

    private func save(_ position: ServerPosition) {
        do {
            try file?.write(position)
        } catch {
            logger.warning(
                "the next run will not know the timeline of the database",
                metadata: ["error": "\(error)"]
            )
        }
    }

    private func survey() async {
        var reminder = Reminder(every: Self.reminderInterval)
        // Random, so that processes that started together do not connect together.
        while (try? await Task.sleep(for: Self.surveyInterval * Double.random(in: 0.5...1))) != nil
        {
            let servers = await store.survey().writable
            writable.record(max(0, servers.count - 1))
            guard reminder.isDue(while: servers.count > 1) else { continue }
            logger.error(
                "several servers of store.url accept writes; stop the former primary",
                metadata: ["servers": "\(servers.joined(separator: ","))"]
            )
        }
    }
}
