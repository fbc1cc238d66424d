import ClusterInterface
import Logging
import PostgresStorage
import StorageSchema
import Synchronization
import Telemetry
import TestSupport

/// A new PostgreSQL store in which a test can revoke access to a table.
///
/// It also records the warnings that the service under test logs.
final class MissingGrant: Sendable {
    let store: PostgresStore
    let clock = ManualClock()
    private let postgres: ThrowawayPostgres
    private let url: String
    private let log = Mutex("")

    init() async throws {
        postgres = try ThrowawayPostgres.start(settings: ["fsync=off"])
        url = try postgres.freshDatabase()
        var settings = PostgresSettings()
        // A stall of some seconds must not count as an outage.
        (settings.maximumWait, settings.connectTimeout) = (.seconds(60), .seconds(60))
        store = try PostgresStore(url: url, settings: settings)
        try await store.migrate()
    }

    var logger: Logger {
        Logger(label: "test") {
            ServiceLogHandler(
                label: $0,
                format: .json,
                level: .warning,
                write: { line in self.log.withLock { $0 += line } }
            )
        }
    }

    /// Revokes the grant on a table, runs two rounds of a service with an interval of a second, and closes the store.
    ///
    /// - Returns: The log.
    func run(
        without table: String,
        _ service: @escaping @Sendable () async throws -> Void
    ) async throws -> String {
        try postgres.query("revoke all on \(table) from current_user", url: url)
        try await withThrowingTaskGroup { group in
            group.addTask { try await service() }
            try await clock.advanceLoop(by: .seconds(2))
            group.cancelAll()
        }
        await store.close()
        return log.withLock { $0 }
    }
}
