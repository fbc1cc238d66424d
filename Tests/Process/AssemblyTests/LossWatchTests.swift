import ClusterInterface
import Foundation
import LocalFiles
import Logging
import MetricsModel
import PostgresStorage
import Querying
import StorageSchema
import Synchronization
import Telemetry
import TestSupport
import Testing

@testable import Assembly

@Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
struct LossWatchTests {
    private final class Log: Sendable {
        let text = Mutex("")
    }

    @Test(arguments: [
        (table: "imports", warning: "cannot check whether the database has lost imports", saved: 1),
        ("data_losses", "cannot update the list of losses", 0),
    ])
    func `a missing grant is logged once, and stops only what needs it`(
        table: String,
        warning: String,
        saved: Int
    ) async throws {
        let postgres = try ThrowawayPostgres.start(settings: ["fsync=off"])
        let url = try postgres.freshDatabase()
        var settings = PostgresSettings()
        // A stall of some seconds must not count as an outage.
        (settings.maximumWait, settings.connectTimeout) = (.seconds(60), .seconds(60))
        let store = try PostgresStore(url: url, settings: settings)
        try await store.migrate()
        try await store.record(
            DataLoss(tenant: nil, range: TimeRange(start: 0, end: 9), cause: .logsLost)
        )
        try postgres.query("revoke all on \(table) from current_user", url: url)
        let directory = NSTemporaryDirectory() + "engram-losses-\(UUID().uuidString)"
        try LocalDirectory.create(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let (clock, log) = (ManualClock(), Log())
        let watch = LossWatch(
            copy: LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 }),
            store: store,
            file: LossFile(disk: LocalDisk(directory: directory)),
            interval: .seconds(1),
            clock: clock,
            logger: Logger(label: "test") {
                ServiceLogHandler(
                    label: $0,
                    format: .json,
                    level: .warning,
                    write: { line in
                        log.text.withLock { $0 += line }
                    }
                )
            }
        )
        try await withThrowingTaskGroup { group in
            group.addTask { try await watch.run() }
            try await clock.advanceLoop(by: .seconds(1))
            group.cancelAll()
        }
        #expect(log.text.withLock { $0.ranges(of: warning).count } == 1)
        #expect(watch.file?.read()?.losses.count ?? 0 == saved)
        await store.close()
        withExtendedLifetime(postgres) {}
    }
}
