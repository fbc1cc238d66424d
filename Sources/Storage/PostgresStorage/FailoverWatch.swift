internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
package import Logging
internal import Machine
internal import ServiceLifecycle
internal import StorageSchema
internal import Synchronization
internal import Telemetry

/// Saves the ``ServerPosition`` of the PostgreSQL server in use, and checks whether another server has replaced it.
package final class FailoverWatch: Service {
    private let store: PostgresStore
    private let file: PositionFile?
    private let logger: Logger
    private let writable = Gauge(
        label: "engram_store_surplus_primaries",
        help: "Servers of store.url that accept writes, beyond the one that should."
    )

    private static let positionInterval = Duration.milliseconds(250)
    /// The interval at which all servers listed in the database URL are probed.
    private static let surveyInterval = Duration.seconds(15)
    private static let reminderInterval = Duration.seconds(600)

    package init(_ store: PostgresStore, file: PositionFile?, logger: Logger) {
        self.store = store
        self.file = file
        self.logger = logger
    }

    package func run() async throws {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.survey() }
            await savePositions()
            group.cancelAll()
        }
    }

    private func savePositions() async {
        var saved = file?.read()
        let job = PeriodicJob(every: Self.positionInterval, startsAtOnce: true, on: SystemClock())
        await job.run { [self] in
            guard let position = store.position, position != saved else { return }
            save(position)
            saved = position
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
        var reminder = Reminder(every: Self.reminderInterval, on: SystemClock())
        let job = PeriodicJob(every: Self.surveyInterval, jitter: 0.5...1, on: SystemClock())
        await job.run { [self] in
            let servers = await store.survey().writable
            writable.record(max(0, servers.count - 1))
            guard reminder.isDue(while: servers.count > 1) else { return }
            logger.error(
                "several servers of store.url accept writes; stop the former primary",
                metadata: ["servers": "\(servers.joined(separator: ","))"]
            )
        }
    }
}
