import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@Suite struct ObjectCatalogContractTests {
    private static let location = "s3://b"
    private static let hour = Duration.seconds(3600)

    @discardableResult
    private func publish(
        _ number: UInt64,
        of tenant: String = "a",
        level: Int = 2,
        in store: any TestedStore
    ) async throws -> NewBlock {
        var block = SampleBlocks.block(
            tenant: try TenantID(tenant),
            number: number,
            range: TimeRange(start: 0, end: Int64(number)),
            body: SampleBlocks.bytes(count: 100_000, seed: number)
        )
        block.record.level = level
        try await store.publish(block)
        return block
    }

    /// - Returns: The new row.
    @discardableResult
    private func move(
        _ block: NewBlock,
        to key: String,
        in store: any TestedStore
    ) async throws -> BlockRecord {
        let catalog = store.objectCatalog
        try #require(try await catalog.adopt(Self.location, hasMovedBlocks: false))
        try #require(try await catalog.beginMove(of: block.record, to: key))
        try #require(try await catalog.finishMove(of: block.record, to: key, in: Self.location))
        return try #require(try await catalog.currentRecords(of: [block.record]).first)
    }

    @Test(arguments: StoreKind.available)
    func `bytes leave the database with a move, and come back`(kind: StoreKind) async throws {
        try await kind.withStore { store async throws in
            let block = try await publish(1, in: store)
            let (tenant, catalog) = (block.record.tenant, store.objectCatalog)
            let moved = try await move(block, to: "k", in: store)
            #expect(moved.objectKey == "k")
            #expect(try await store.blocks(of: tenant, overlapping: .all) == [moved])
            #expect(try await store.rowCounts(of: tenant)["block_pages"] == 0)
            #expect(try await store.movedTotal() == BlockTotal(count: 1, size: 100_000))
            // A repeated flush.
            #expect(try await !store.publish(block))

            // This is how a process of an earlier version reads the block.
            let whole = [BlockRead(block.record, ranges: [0..<100_000])]
            await #expect(throws: StoreError.missing("slab 0 of block \(moved.id)")) {
                try await catalog.readFromDatabase(whole)
            }
            let error = await #expect(throws: BlockElsewhere.self) { try await store.read(whole) }
            #expect(
                error?.description
                    == "block \(moved.id) of tenant a is in the bucket s3://b, but store.objects is not set"
            )

            #expect(try await catalog.moveBack(moved, body: block.body))
            #expect(try await !catalog.moveBack(moved, body: block.body))
            #expect(try await store.read(moved, ranges: [0..<100_000]) == [block.body])
            #expect(try await catalog.state().movedBlock == nil)
        }
    }

    @Test(arguments: StoreKind.available)
    func `old merged blocks are due, and tenants take turns`(kind: StoreKind) async throws {
        try await kind.withStore { store async throws in
            for number: UInt64 in [3, 1, 2, 11] { try await publish(number, in: store) }
            try await publish(4, level: 1, in: store)
            try await publish(9, of: "b", in: store)
            try await publish(5, of: "c", in: store)
            _ = try await store.order(["up"], of: try TenantID("c"), in: .all)
            let due = try await store.objectCatalog.blocksToMove(endingBy: 10, limit: 3)
            #expect(due.map(\.id.low) == [1, 9, 2])
            #expect(try await store.totalToMove(endingBy: 10).count == 4)
            #expect(try await store.totalToMove(endingBy: 10, storedFor: Self.hour).count == 0)
        }
    }

    enum Interference: CaseIterable {
        case anotherMove, retirement, movingBack, anotherBucket, sweep
    }

    @Test(arguments: StoreKind.available)
    func `a move changes nothing after something has come between`(kind: StoreKind) async throws {
        try await kind.withStore { store async throws in
            let catalog = store.objectCatalog
            // The case `.anotherBucket` runs first, because it needs a store in which no block has moved yet.
            for (number, event) in ([.anotherBucket] + Interference.allCases).enumerated()
            where number == 0 || event != .anotherBucket {
                let block = try await publish(UInt64(number + 1), in: store)
                let key = "k\(number)"
                try await catalog.setMovedBack(false)
                try #require(try await catalog.adopt(Self.location, hasMovedBlocks: false))
                try #require(try await catalog.beginMove(of: block.record, to: key))
                try await cause(event, to: block, key, in: store)
                let before = try await store.rowCounts(of: block.record.tenant)
                let isMoved = try await catalog.finishMove(
                    of: block.record,
                    to: key,
                    in: Self.location
                )
                #expect(!isMoved, "\(event)")
                #expect(try await store.rowCounts(of: block.record.tenant) == before)
                #expect(
                    try await catalog.currentRecords(of: [block.record]).first?.objectKey != key
                )
            }
            #expect(try await !catalog.adopt("s3://other", hasMovedBlocks: false))
            #expect(try await catalog.adopt("s3://copy", hasMovedBlocks: true))
        }
    }

    private func cause(
        _ event: Interference,
        to block: NewBlock,
        _ key: String,
        in store: any TestedStore
    ) async throws {
        let catalog = store.objectCatalog
        switch event {
        case .anotherMove: try await move(block, to: "other", in: store)
        case .retirement:
            let lease = try #require(
                try await store.acquireLease(
                    "l",
                    of: block.record.tenant,
                    holder: "h",
                    lasting: Self.hour
                )
            )
            try await store.replace([block.record], with: [], under: lease, grace: Self.hour)
        case .movingBack: try await catalog.setMovedBack(true)
        case .anotherBucket: #expect(try await catalog.adopt("s3://other", hasMovedBlocks: false))
        case .sweep:
            _ = try await catalog.beginSweep("s", found: "", isOwner: true)
            #expect(try await catalog.condemn([key], releasedFor: .zero, in: "s") == [key])
        }
    }

    @Test(arguments: StoreKind.available)
    func `only objects that the catalog has released are condemned`(kind: StoreKind) async throws {
        try await kind.withStore { store async throws in
            let catalog = store.objectCatalog
            let named = try await move(try await publish(1, in: store), to: "named", in: store)
            let lost = try await move(
                try await publish(2, of: "b", in: store),
                to: "lost",
                in: store
            )
            let back = try await publish(3, in: store)
            #expect(try await catalog.moveBack(move(back, to: "back", in: store), body: back.body))
            try await catalog.beginUpload(of: back.record, to: "abandoned", isImport: false)
            for key in ["retired", "vanished"] {
                try await move(try await publish(UInt64(key.count), in: store), to: key, in: store)
            }
            try await Self.run(
                "update blocks set state = 'retired', remove_after = \(.now) where object_key = 'retired'",
                store
            )
            try await Self.run(
                "delete from blocks where object_key in ('retired', 'vanished')",
                store
            )

            let keys = ["abandoned", "back", "named", "retired", "unknown", "vanished"]
            let known = try await catalog.lookUp(keys)
            #expect(known.named == [named] && known.released == ["abandoned", "back", "retired"])
            #expect(known.uploading == ["abandoned"])
            #expect(try await !catalog.beginSweep("1", found: "", isOwner: true))
            try await catalog.note(keys + ["back"], in: "1")
            #expect(try await catalog.condemn(keys, releasedFor: Self.hour, in: "1").isEmpty)
            #expect(try await catalog.condemn(keys, releasedFor: .zero, in: "1") == known.released)
            #expect(try await catalog.blocks(unseenBy: "1", limit: 9) == [lost])
            var result = SweepResult()
            (result.missingCount, result.missingExample, result.unknown.count) = (1, "lost", 2)
            try await catalog.finishSweep("1", with: result)
            let state = try await catalog.state()
            #expect(
                state.missingCount == 1 && state.missingExample == "lost" && state.unknownCount == 2
            )
            #expect(
                state.sweepFinishedAge != nil && state.location == Self.location
                    && state.isSweptInTerm
            )

            #expect(try await !catalog.beginSweep("2", found: "1", isOwner: true))
            await #expect(throws: StoreError.leaseLost("sweep 1")) {
                try await catalog.condemn(keys, releasedFor: .zero, in: "1")
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `the keeping time begins anew after a sweep that the database does not know`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store async throws in
            let catalog = store.objectCatalog
            _ = try await catalog.beginSweep("1", found: "", isOwner: true)
            try await catalog.beginUpload(
                of: publish(1, in: store).record,
                to: "left",
                isImport: false
            )
            try await Self.run(
                "update released_objects set state = 'retired', released_at = \(.ago(Self.hour * 2))",
                store
            )
            // Sweep "2" ends before it has written its name to the bucket, so sweep "3" still finds the name "1" there.
            for (sweep, found, isKnown) in [("2", "1", true), ("3", "1", true), ("4", "x", false)] {
                #expect(
                    try await catalog.beginSweep(sweep, found: found, isOwner: true) == !isKnown
                )
                let due = try await catalog.condemn(["left"], releasedFor: Self.hour, in: sweep)
                #expect(due == (isKnown ? ["left"] : []))
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `the keeping time of an upload begins when a sweep gives it up`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store async throws in
            let catalog = store.objectCatalog
            _ = try await catalog.beginSweep("1", found: "", isOwner: true)
            try await catalog.beginUpload(
                of: publish(1, in: store).record,
                to: "left",
                isImport: false
            )
            for due in [[], ["left"]] {
                try await Self.run(
                    "update released_objects set released_at = \(.ago(Self.hour * 2))",
                    store
                )
                #expect(try await catalog.condemn(["left"], releasedFor: Self.hour, in: "1") == due)
                #expect(try await catalog.lookUp(["left"]).uploading.isEmpty)
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `unfinished imports of earlier terms are listed apart`(kind: StoreKind) async throws {
        try await kind.withStore { store async throws in
            let (catalog, block) = (store.objectCatalog, try await publish(1, in: store).record)
            try await catalog.beginUpload(of: block, to: "merged", isImport: false)
            try await catalog.beginUpload(of: block, to: "earlier", isImport: true)
            try await Self.run(
                "update released_objects set import_term = import_term || '0'",
                store
            )
            try await catalog.beginUpload(of: block, to: "running", isImport: true)
            let known = try await catalog.lookUp(["earlier", "merged", "running"])
            #expect(known.uploading == ["earlier", "merged", "running"])
            #expect(known.earlierImports == ["earlier"])
        }
    }

    @Test(arguments: StoreKind.available)
    func `an object is marked as retired only once its successors are in the bucket`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store async throws in
            let (catalog, block) = (store.objectCatalog, try await publish(1, in: store))
            #expect(try await catalog.moveBack(move(block, to: "old", in: store), body: block.body))
            #expect(try await catalog.unmarkedObjects(limit: 9).isEmpty)
            try await move(block, to: "new", in: store)
            #expect(
                try await catalog.unmarkedObjects(limit: 9) == [
                    RetiredObject(key: "old", successors: ["new"])
                ]
            )
            try await catalog.noteMarked(["old"])
            #expect(try await catalog.unmarkedObjects(limit: 9).isEmpty)
        }
    }

    @Test(arguments: StoreKind.available)
    func `rows that the catalog has lost are recorded once, for their tenant and day`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store async throws in
            for (number, tenant) in [(1, "a"), (2, "a"), (3, "b")] {
                try await publish(UInt64(number), of: tenant, in: store)
            }
            try await Self.run(
                "update blocks set state = 'retired', remove_after = \(.now) where tenant_id = 'b'",
                store
            )
            try await Self.run("delete from blocks where tenant_id = 'b'", store)
            #expect(try await store.checkCatalog(onlyIfDue: true).isEmpty)
            try await Self.run("delete from blocks where end_time = 2", store)
            let loss = DataLoss(
                tenant: try TenantID("a"),
                range: TimeRange(start: 0, end: 86_400_000),
                cause: .catalogIncomplete
            )
            #expect(try await store.checkCatalog(onlyIfDue: false) == [loss])
            #expect(try await store.checkCatalog(onlyIfDue: false).isEmpty)
            #expect(try await store.unacknowledgedLosses().map(\.range) == [loss.range])
        }
    }

    @Test(arguments: StoreKind.available, [(hours: 23, isDue: false), (hours: 25, isDue: true)])
    func `the check of the catalog is due if the clock has been set back`(
        kind: StoreKind,
        wait: (hours: Int, isDue: Bool)
    ) async throws {
        try await kind.withStore { store async throws in
            try await publish(1, of: "a", in: store)
            #expect(try await store.checkCatalog(onlyIfDue: false).isEmpty)
            try await Self.run("delete from blocks", store)
            try await Self.run(
                "update cluster set catalog_due_at = catalog_due_at + \(wait.hours * 3_600_000)",
                store
            )
            #expect(try await store.checkCatalog(onlyIfDue: true).count == (wait.isDue ? 1 : 0))
        }
    }

    @Test(arguments: StoreKind.available)
    func `blocks of the schema before can be moved, and each store has keys of its own`(
        kind: StoreKind
    ) async throws {
        var keys: [ObjectKeys] = []
        for _ in 0..<2 {
            try await kind.withPlace { place in
                let store = try place.open()
                let block = SampleBlocks.block(tenant: .anonymous)
                try await Self.publishInSchema15(block, store)
                try await store.migrate()
                let due = try await store.objectCatalog.blocksToMove(endingBy: .max, limit: 9)
                #expect(due.map(\.id) == [block.record.id])
                #expect(try await store.read(block.record, ranges: [0..<8]) == [block.body])
                try await move(block, to: "k", in: store)
                #expect(try await store.checkCatalog(onlyIfDue: false).isEmpty)
                keys.append(try await store.objectCatalog.state().keys)
                await store.close()
            }
        }
        #expect(keys[0] != keys[1])
    }

    private static func run(_ statement: SQLStatement, _ store: some SQLStore) async throws {
        try await store.transaction(.allTenants, readOnly: false) { _ = try $0.execute(statement) }
    }

    private static func publishInSchema15<Store: SQLStore>(
        _ block: NewBlock,
        _ store: Store
    ) async throws {
        try await EarlierStore<15, Store>(current: store).migrate()
        let (tenant, id) = (block.record.tenant, block.record.id)
        try await run(
            """
            insert into blocks (tenant_id, block_id, start_time, end_time, level, series_count,
                sample_count, size, directory_offset, directory_length, metrics, created_at)
            values (\(tenant), \(id), 0, 1000, 2, 3, 12, 8, 4, 4, '{}', \(.now))
            """,
            store
        )
        try await run(
            """
            insert into block_pages
            values (\(tenant), \(id), \(.either(postgres: "0, 0", sqlite: "0")), \(.bytes(block.body[...])))
            """,
            store
        )
    }
}
