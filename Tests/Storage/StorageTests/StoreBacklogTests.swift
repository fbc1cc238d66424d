import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

/// Tests the figures that the store reports to operators, such as the number of overdue blocks.
@Suite struct StoreBacklogTests {
    private static let day: Int64 = 86_400_000

    private let tenant: TenantID

    init() throws { tenant = try TenantID("red") }

    /// A block of the first hours of a day.
    private func block(_ number: UInt64, day: Int64, level: Int = 0) -> NewBlock {
        let start = day * Self.day
        let range = TimeRange(start: start, end: start + 7_200_000)
        var block = SampleBlocks.block(tenant: tenant, number: number, range: range)
        block.record.level = level
        return block
    }

    /// Sets a time column to two days ago in all rows of a table.
    private func makeOld(
        _ column: String,
        of table: String,
        in store: some SQLStore
    ) async throws {
        let (table, column) = (
            SQLStatement(stringLiteral: table), SQLStatement(stringLiteral: column)
        )
        try await store.write(.allTenants) { connection in
            _ = try connection.execute(
                "update \(table) set \(column) = \(.ago(.seconds(172_800)))"
            )
        }
    }

    @Test(arguments: StoreKind.available)
    func `blocks that were not merged or removed in time are counted`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            #expect(try await store.backlog() == StoreBacklog())
            try await store.publish(block(1, day: 20_000))
            try await store.publish(block(2, day: 20_000))
            try await store.publish(block(3, day: 20_001))
            try await store.publish(block(4, day: 20_002))
            // Day 20,002 also gets a fully compacted block (level 2). The store never reports a day with a level 2
            // block as unmerged, so block 4 is not counted.
            try await store.publish(block(5, day: 20_002, level: 2))
            #expect(try await store.backlog() == StoreBacklog())
            try await makeOld("created_at", of: "blocks", in: store)
            var backlog = try await store.backlog()
            #expect(backlog.unmergedDays == 2 && backlog.firstUnmergedDay == 20_000)
            #expect(backlog.unremovedBlocks == 0)

            let lease = try #require(
                try await store.acquireLease(
                    "compaction/1",
                    of: tenant,
                    holder: "querier-1",
                    lasting: .seconds(600)
                )
            )
            _ = try await store.acquireLease(
                "query-peers/1",
                of: tenant,
                holder: "address key build",
                lasting: .seconds(600)
            )
            #expect(try await store.backlog().compactors == ["querier-1"])
            _ = try await store.retireBlocks(endingBy: .max, under: lease, grace: .zero)
            backlog = try await store.backlog()
            #expect(backlog.unmergedDays == 0 && backlog.unremovedBlocks == 0)
            try await makeOld("remove_after", of: "blocks", in: store)
            #expect(try await store.backlog().unremovedBlocks == 5)
        }
    }

    @Test(arguments: StoreKind.available)
    func `deletions that are pending for long are listed`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let deletion = try await store.order(["up"], of: tenant, in: .all)
            #expect(try await store.backlog().deletions == [])
            try await makeOld("requested_at", of: "deletions", in: store)
            let found = try #require(try await store.backlog().deletions.first)
            #expect(found.tenant == tenant && found.number == deletion.number)
            #expect(found.phase == .ordered && found.age >= 172_000_000)
            try await store.advance(deletion, to: .done)
            #expect(try await store.backlog().deletions == [])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a restored database skips the numbers that processes may know`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let elected = try await store.compareAndSet(
                HAElectionChange(
                    tenant: tenant,
                    cluster: "c",
                    replica: "r",
                    startTime: .min,
                    newestSample: 1,
                    receivedAge: 0,
                    expectedVersion: nil
                )
            )
            #expect(elected.isWritten)
            let before = try await store.order(["up"], of: tenant, in: .all)
            try await store.skipKnownNumbers()
            let after = try await store.order(["up"], of: tenant, in: .all)
            let isFile = kind == .sqlite
            #expect((after.number > before.number + 1_000_000) == !isFile)
            #expect(try await store.haElections(changedWithin: nil).isEmpty == !isFile)
        }
    }
}
