internal import BlockFormat
internal import ClusterInterface
internal import Compaction
internal import MetricsModel
internal import PromQL

/// What happens to the database at the end of a run, when all blocks are in the bucket.
extension SimulatedBucket {
    /// The tenant of the imported blocks; object keys spell its name differently, with `_` in place of the dot.
    private static let importer = (try? TenantID("old.days")) ?? .anonymous

    /// Checks that the original database is unaffected when a copy that shares its bucket deletes everything.
    func checkCopy() {
        let copy = copyOfDatabase()
        let shell = OperatorShell(copy, in: self)
        bystander = shell.process
        shell.importDay(of: Self.importer, daysAgo: 9)
        for block in copy.movedRecords {
            copy.release(objectOf: block)
            copy.rows[SimulatedDatabase.BlockKey(block)] = nil
        }
        _ = copy.order([], of: cluster.clients[0].tenant, in: .all)
        let bucket = shell.managed(keepingTime: .seconds(1))
        for _ in 0..<8 {
            shell.run("the work of a copy") {
                _ = try await BucketSweep(bucket).run(onlyIfDue: false)
                do {
                    try await BucketDescriber(bucket).describeAll()
                    _ = try await BlockMover(BlockUploader(bucket)).moveDueBlocks { _ in }
                } catch is NotOwner {}
            }
            cluster.run(forSeconds: 30)
        }
        cluster.figures[.copiedDatabase] += 1
    }

    /// Loses the database after more changes, and checks that a recovery restores the same samples.
    ///
    /// The recovery starts from a backup or from an empty database.
    func checkRecovery() {
        let backup = cluster.simulator.chance.happens(500) ? copyOfDatabase() : nil
        let (original, client) = (cluster.database, cluster.clients[0])
        OperatorShell(original, in: self).importDay(of: Self.importer, daysAgo: 5)
        _ = original.order([#"{series="3"}"#], of: client.tenant, in: .all)
        // Wait a random time, so that the database is lost at different stages of the deletion. The request may only be
        // recorded in the bucket, or it may be processed too. After a long wait, the objects that held the deleted
        // series are also marked as retired.
        cluster.run(forSeconds: cluster.simulator.chance.number(in: 30...240))
        while cluster.failures.isEmpty, !original.blocksToMove(endingBy: .max).isEmpty {
            cluster.run(forSeconds: 5)
        }
        for compactor in cluster.compactors { compactor.process?.kill() }
        cluster.run(forSeconds: 10)
        isWatched = false
        let tenants = cluster.clients.map(\.tenant) + [Self.importer]
        let expected = tenants.map { samples(of: $0, in: original) }

        let successor = backup ?? SimulatedDatabase(cluster.simulator)
        if backup == nil {
            (successor.origin, successor.objects.keys) = ("new", ObjectKeys(store: "new"))
        }
        let shell = OperatorShell(successor, in: self)
        // Before the operator starts a recovery, the new database takes over the bucket and sweeps it for longer than
        // `keepingTime`. These sweeps must not delete the objects that the new database does not know.
        let bucket = shell.managed(keepingTime: .seconds(1))
        namedAt = [:]
        shell.run("take-over") { _ = try await BucketOwner(bucket).takeOver() }
        for _ in 0..<3 {
            shell.run("sweep") { _ = try await BucketSweep(bucket).run(onlyIfDue: false) }
            cluster.run(forSeconds: 5)
        }
        let isWarned = successor.losses.contains { $0.cause == .objectsUnknown }
        for _ in 0..<2 { shell.recover() }
        guard cluster.failures.isEmpty else { return }
        let name = backup == nil ? "an empty database" : "a backup"
        for (tenant, wanted) in zip(tenants, expected) {
            let found = samples(of: tenant, in: successor)
            guard found != wanted else { continue }
            return cluster.fail(
                "after a recovery into \(name), \(tenant) lacks \(wanted.subtracting(found).count) samples, "
                    + "and has \(found.subtracting(wanted).count) deleted ones"
            )
        }
        if !isWarned || successor.losses.contains(where: { $0.cause == .objectsUnknown }) {
            cluster.fail("queries of \(name) do not warn exactly until the recovery")
        }
        cluster.figures[.recoveredCatalog] += 1
    }

    /// Copies the database, either as a disk snapshot or as a dump.
    private func copyOfDatabase() -> SimulatedDatabase {
        let copy = SimulatedDatabase(cluster.simulator)
        cluster.database.copy()(copy)
        copy.leases = [:]
        if cluster.simulator.chance.happens(500) { copy.origin = "dump" }
        return copy
    }

    /// All that a query of a database would find.
    private func samples(of tenant: TenantID, in database: SimulatedDatabase) -> Set<String> {
        var found: Set<String> = []
        do {
            let deletions = database.deletions.filter { $0.tenant == tenant }
            let rules = try DeletionRules(deletions) { try Parser.parseSelector($0).matchers }
            for block in database.blocks(of: tenant, overlapping: .all) {
                let stored = database.rows[SimulatedDatabase.BlockKey(block)]?.block.body
                guard let body = block.objectKey.map({ objects[$0] }) ?? stored else {
                    throw StoreError.missing("block \(block.id)")
                }
                var scan = BlockScan(
                    directory: try BlockDirectory(decoding: Array(body[block.directory])),
                    seed: TenantSeed(tenant)
                )
                while !scan.isAtEnd {
                    if !scan.neededPages.isEmpty {
                        try scan.supply(scan.neededPages.map { Array(body[$0.range]) })
                    }
                    guard let labels = scan.current?.labels else { continue }
                    var columns = SampleColumns()
                    try scan.decode(into: &columns)
                    let hidden = rules.hidden(of: labels, in: .block(seen: block.deletionsSeen))
                    for (time, value) in zip(columns.timestamps, columns.values)
                    where !hidden.contains(where: { $0.contains(time) }) {
                        found.insert("\(labels) \(time) \(value)")
                    }
                    try scan.advance()
                }
            }
        } catch {
            cluster.fail("the samples of \(tenant) cannot be read: \(error)")
        }
        return found
    }
}
