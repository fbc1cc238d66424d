internal import ClusterInterface
internal import Compaction
internal import MetricsModel

/// The checks of the bucket's invariants, which add to the check that queries return all samples.
extension SimulatedBucket {
    /// How much the clocks of two servers of the database may differ, in microseconds.
    private static let clockTolerance: Int64 = 8_000_000

    /// Checks every two seconds that each object in the catalog exists and has its block's bytes.
    func watch() {
        guard isWatched else { return }
        for block in cluster.database.movedRecords {
            guard let key = block.objectKey else { continue }
            guard let bytes = objects[key], BlockID(of: bytes, tenant: block.tenant) == block.id
            else {
                return cluster.fail("the catalog names \(key), which is missing or damaged")
            }
            cluster.figures[.namedObject] += 1
            namedAt[key] = cluster.simulator.now
        }
        cluster.simulator.after(.seconds(2)) { [self] in watch() }
    }

    /// Checks that no backup younger than `keepingTime` refers to an object that has just been deleted.
    func checkRemoval(of key: String) {
        cluster.figures[.removedObject] += 1
        let age = cluster.simulator.now - (namedAt[key] ?? .min / 2)
        if Self.foreignKeys.contains(key) {
            cluster.fail("\(key) is deleted, which is no object of this store")
        } else if age < Self.settings.keepingTime.microseconds - Self.clockTolerance {
            cluster.fail("\(key) is deleted, which the catalog named \(age / 1_000_000) s ago")
        }
    }

    func checkChange(of key: String, by process: SimulatedProcess) {
        // A database that runs from a disk snapshot cannot know at first that it is a copy. So it is allowed to store
        // its deletion requests in the bucket as unconfirmed.
        if case .unconfirmed = ObjectKeys.parse(key)?.kind { return }
        if process === bystander { cluster.fail("a copy of the database changes \(key)") }
    }

    /// Reads as the real stores do, and checks that no move hides the bytes of a block.
    func read(_ wanted: [BlockRead], through store: DatabaseClient) async throws -> [[[UInt8]]] {
        let reader = BlockBodyReader(catalog: store.objectCatalog, bucket: store.process.bucket)
        do {
            return try await reader.read(wanted, isBackground: false)
        } catch StoreError.missing(let what) where !cluster.faults.contains(.goingBack) {
            let rows = cluster.database.rows
            if wanted.allSatisfy({ rows[SimulatedDatabase.BlockKey($0.block)] != nil }) {
                cluster.fail("\(store.process.name) does not find \(what), which the catalog has")
            }
            throw StoreError.missing(what)
        }
    }

    /// Runs the cluster until all blocks have moved to the bucket and it has no other objects, or reports a failure.
    func settle() {
        // This flag is still set if the database was restored from a copy taken during `engram blocks move-back`.
        cluster.database.objects.isMovedBack = false
        let settings = Self.settings
        // Let delayed uploads arrive, and let a restarted database finish its wait for ownership of the bucket.
        cluster.run(forSeconds: 420)
        // A database that was restored to an earlier state does not know the objects that were uploaded after that
        // state. The recovery deals with these objects.
        if cluster.faults.contains(.goingBack) {
            OperatorShell(cluster.database, in: self).recover(discards: true)
        }
        // An abandoned upload is released after `keepingTime`, and is deleted after another `keepingTime`.
        let longest = settings.keepingTime * 2 + settings.sweepInterval * 4 + .seconds(200)
        for _ in 0..<longest.components.seconds / 10 {
            guard cluster.failures.isEmpty, !leftovers.isEmpty else { return }
            cluster.run(forSeconds: 10)
        }
        if cluster.failures.isEmpty, !leftovers.isEmpty {
            cluster.fail("left behind: \(leftovers)")
        }
    }

    private var leftovers: [String] {
        let database = cluster.database
        let unneeded = objects.keys.filter { key in
            switch ObjectKeys.parse(key)?.kind {
            case .block: !database.isNamed(key)
            case .description(let block): !database.isNamed(block)
            case .retirement, .probe: true
            case .deletion, .unconfirmed, .retention, .pointer, nil: false
            }
        }
        return unneeded.sorted()
            + database.movedRecords(where: \.isDamaged).map { "block \($0.id) as damaged" }
            + database.blocksToMove(endingBy: .max).map { "block \($0.id) in the database" }
    }
}
