import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@Suite struct RetentionStoreContractTests {
    private let red: TenantID
    private let blue: TenantID

    init() throws {
        red = try TenantID("red")
        blue = try TenantID("blue")
    }

    private static func policy(_ period: Int64, delay: Int64 = 86_400_000) -> RetentionPolicy {
        let rule = RetentionRule(selector: #"{a="é ' \n"}"#, matchers: [], period: 7)
        return RetentionPolicy(rules: [rule], period: period, changeDelay: delay)
    }

    @Test(arguments: StoreKind.available)
    func `policies are kept by the store's clock until their delay is over`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let tables = store.retention
            let start = try await store.wallClock()
            let first = try await tables.record(Self.policy(30), of: red)
            #expect(first.entries.map(\.text) == ["0", Self.policy(30).text])
            #expect(first.entries.map(\.replacedAt) == [first.now, nil])
            #expect((start...(try await store.wallClock())).contains(first.now))
            #expect(try await tables.record(Self.policy(30), of: red).entries == first.entries)
            #expect(try await tables.history(of: red).entries == first.entries)
            #expect(try await tables.history(of: blue).entries.isEmpty)

            #expect(try await tables.record(Self.policy(30, delay: 0), of: red).entries.count == 1)
            _ = try await tables.record(.forever, of: red)
            #expect(try await store.rowCounts(of: red)["retention_policies"] == 0)
        }
    }

    @Test(arguments: StoreKind.available)
    func `each applied policy keeps its latest time`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            for (text, time) in [("1", 5), ("2", 6), ("1", 9), ("1", 7)] as [(String, Int64)] {
                try await store.retention.add(AppliedRetention(tenant: red, text: text, time: time))
            }
            let found = try await store.retention.appliedRetentions(of: red)
            #expect(found.map(\.text) == ["2", "1"] && found.map(\.time) == [6, 9])
            #expect(try await store.retention.appliedRetentions(of: blue).isEmpty)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a migration takes the rules of schema 17 as applied, and the bucket gets each once`(
        kind: StoreKind
    ) async throws {
        func createSchema<Store: SQLStore>(in store: Store) async throws {
            try await EarlierStore<17, Store>(current: store).migrate()
            try await store.transaction(.allTenants, readOnly: false) {
                _ = try $0.execute(
                    """
                    insert into retention_policies values
                        ('red', 0, '0', 4), ('red', 1, \("7 a\n0"), 5), ('red', 2, \("7 b\n0"), null)
                    """
                )
            }
        }
        try await kind.withPlace { place in
            let store = try place.open()
            try await createSchema(in: store)
            try await store.migrate()
            let catalog = store.objectCatalog
            let found = try await catalog.appliedRetentions(onlyUndescribed: true)
            #expect(found.map(\.text) == ["7 a\n0", "7 b\n0"])
            #expect(found.map { min($0.time, 1 << 40) } == [5, 1 << 40])
            let later = AppliedRetention(tenant: red, text: "7 a\n0", time: 6)
            try await store.retention.add(later)
            for applied in found { try await catalog.addDescribed(applied) }
            #expect(try await catalog.appliedRetentions(onlyUndescribed: true) == [later])
            #expect(try await catalog.appliedRetentions(onlyUndescribed: false).count == 2)
            await store.close()
        }
    }

    @Test(arguments: StoreKind.available)
    func `a migration assumes that any series may be missing up to the last marked block`(
        kind: StoreKind
    ) async throws {
        func fill<Store: SQLStore>(_ store: Store) async throws {
            try await EarlierStore<17, Store>(current: store).migrate()
            let blocks: [(TenantID, end: Int64, mark: Int64)] = [
                (red, 100, 7), (red, 200, -9), (red, 300, 0), (blue, 400, 0),
            ]
            for (tenant, end, mark) in blocks {
                let id = BlockID(high: 0, low: UInt64(end))
                try await store.transaction(.allTenants, readOnly: false) {
                    _ = try $0.execute(
                        """
                        insert into blocks (tenant_id, block_id, start_time, end_time, level, series_count, sample_count,
                            size, directory_offset, directory_length, metrics, created_at, retention_digest)
                        values (\(tenant), \(id), 0, \(end), 2, 3, 12, 8, 4, 4, '{}', \(.now), \(mark))
                        """
                    )
                }
            }
        }
        try await kind.withPlace { place in
            let store = try place.open()
            try await fill(store)
            try await store.migrate()
            let found = try await store.objectCatalog.appliedRetentions(onlyUndescribed: true)
            #expect(found.map(\.tenant) == [red])
            let cutoffs = try found.map {
                try RetentionPolicy(text: $0.text) { _ in [] }.cutoffs(at: $0.time).times
            }
            #expect(cutoffs == [[200]])
            await store.close()
        }
    }

    @Test(arguments: StoreKind.available)
    func `the deletions of a recovery are read in pages`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let all = (Int64(0)..<5).map {
                SeriesDeletion(
                    tenant: red,
                    number: 0,
                    selectors: ["up"],
                    range: TimeRange(start: $0, end: $0 + 1),
                    phase: .done
                )
            }
            for deletion in all { try await store.objectCatalog.noteRecovered(deletion) }
            let sorted = all[1...].sorted { $0.name < $1.name }
            for tenant in [red, blue] {
                let page = try await store.retention.recoveredDeletions(
                    of: tenant,
                    overlapping: TimeRange(start: 1, end: 9),
                    after: sorted[0].name,
                    limit: 2
                )
                #expect(page == (tenant == red ? Array(sorted[1...2]) : []))
            }
            #expect(try await store.retention.lastRecovery() == 0)
            let start = try await store.wallClock()
            try await store.objectCatalog.finishRecovery(leaving: UnknownObjects())
            #expect(try await store.retention.lastRecovery() >= start)
        }
    }

    @Test(arguments: StoreKind.available)
    func `no policy is lost if compactors record at the same time`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let (tables, red) = (store.retention, red)
            try await withThrowingDiscardingTaskGroup { group in
                for period in 1...8 as ClosedRange<Int64> {
                    group.addTask { _ = try await tables.record(Self.policy(period), of: red) }
                }
            }
            let entries = try await tables.history(of: red).entries
            #expect(entries.count == 9 && entries.count { $0.replacedAt == nil } == 1)
        }
    }

    @Test(arguments: StoreKind.available)
    func `live blocks are listed by their end and their mark, and summed by their start`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let tables = store.retention
            for number in 1...4 as ClosedRange<Int64> {
                let range = TimeRange(start: number * 100, end: number * 100 + 50)
                for tenant in [red, blue] {
                    try await store.publish(
                        SampleBlocks.block(tenant: tenant, number: UInt64(number), range: range)
                    )
                }
            }
            let lease = try #require(
                try await store.acquireLease("a", of: red, holder: "b", lasting: .seconds(60))
            )
            #expect(
                try await store.retireBlocks(endingBy: 150, under: lease, grace: .seconds(60)) == 1
            )
            func listed(
                _ tenant: TenantID,
                _ range: TimeRange,
                _ digests: [Int64],
                limit: Int = 9
            ) async throws -> [UInt64] {
                try await tables.blocks(
                    of: tenant,
                    endingIn: range,
                    notMarked: digests,
                    limit: limit
                ).map(\.id.low)
            }
            #expect(try await listed(red, .all, [1], limit: 2) == [2, 3])
            #expect(try await listed(red, TimeRange(start: 250, end: 350), [1]) == [3])
            try await tables.mark(
                [SampleBlocks.block(tenant: red, number: 3).record.id],
                of: red,
                with: .min
            )
            #expect(try await tables.marks(of: red, overlapping: .all).map(\.value) == [.min])
            #expect(
                try await tables.marks(of: red, overlapping: TimeRange(start: 0, end: 300)).isEmpty
            )
            #expect(try await listed(red, .all, [1, .min]) == [2, 4])
            #expect(try await listed(red, .all, [1]) == [2, 3, 4])
            #expect(try await listed(blue, .all, [.min]) == [1, 2, 3, 4])

            let early = TimeRange(start: 100, end: 400)
            let sums = [
                StorageUsage(tenant: blue, blockCount: 3, sampleCount: 36, size: 24),
                StorageUsage(tenant: red, blockCount: 2, sampleCount: 24, size: 16),
            ]
            #expect(try await tables.usage(startingIn: early, after: nil, limit: 9) == sums)
            #expect(try await tables.usage(startingIn: early, after: nil, limit: 1) == [sums[0]])
            #expect(try await tables.usage(startingIn: early, after: blue, limit: 9) == [sums[1]])
        }
    }
}
