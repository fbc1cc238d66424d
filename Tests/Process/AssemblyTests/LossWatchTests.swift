import ClusterInterface
import Foundation
import LocalFiles
import MetricsModel
import PostgresStorage
import Querying
import StorageSchema
import TestSupport
import Testing

@testable import Assembly

@Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
struct LossWatchTests {
    @Test(arguments: [
        (table: "imports", warning: "cannot check whether the database has lost imports", saved: 1),
        ("data_losses", "cannot update the list of losses", 0),
    ])
    func `a missing grant is logged once, and stops only what needs it`(
        table: String,
        warning: String,
        saved: Int
    ) async throws {
        let grant = try await MissingGrant()
        let store = grant.store
        try await store.record(
            DataLoss(tenant: nil, range: TimeRange(start: 0, end: 9), cause: .logsLost)
        )
        let directory = NSTemporaryDirectory() + "engram-losses-\(UUID().uuidString)"
        try LocalDirectory.create(directory)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        let watch = LossWatch(
            copy: LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 }),
            store: store,
            file: LossFile(disk: LocalDisk(directory: directory)),
            interval: .seconds(1),
            clock: grant.clock,
            logger: grant.logger
        )
        let log = try await grant.run(without: table) { try await watch.run() }
        #expect(log.ranges(of: warning).count == 1)
        #expect(watch.file?.read()?.losses.count ?? 0 == saved)
    }
}
