internal import ClusterInterface
internal import MetricsModel

/// The database tables that keep track of the bucket's objects; times are by the database's clock.
struct ObjectTables {
    struct Released {
        enum State { case uploading, retired, marked }

        var block: BlockRecord
        var state: State
        var time: Int64
        /// The term in which an import began the upload.
        var importTerm: String?
    }

    var keys = ObjectKeys(store: "simulated")
    var ownership = ""
    var location = ""
    var isMovedBack = false
    var sweep = ""
    var sweepFound = ""
    var sweepBeganAt: Int64?
    var sweepFinishedAt: Int64?
    var missingCount = 0
    var begunTerm = ""
    var sweepTerm = ""
    var isSweptByOwner = true
    var unknownCount = 0
    /// The sweep that has last seen each object.
    var seen: [String: String] = [:]
    var released: [String: Released] = [:]
    var describedDeletions: Set<Int64> = []
    var recoveredAt: Int64 = 0
    var describedRetentions: [AppliedRetention] = []
    var recoveredDeletions: [SeriesDeletion] = []
}

extension SimulatedDatabase {
    /// Live and retired blocks in the bucket, by key.
    var movedRecords: [BlockRecord] {
        rows.values.map(\.block.record).filter { $0.objectKey != nil }
            .sorted { $0.objectKey ?? "" < $1.objectKey ?? "" }
    }

    /// Unlike in the real stores, blocks of all levels move, so that a short run has many moves.
    func blocksToMove(endingBy time: Int64) -> [BlockRecord] {
        liveRecords.filter { $0.objectKey == nil && $0.range.end <= time }
    }

    func mayMove(_ block: BlockRecord) -> Bool {
        guard let row = rows[BlockKey(block)] else { return false }
        return !objects.isMovedBack && row.isLive && row.block.record.objectKey == nil
    }

    func isNamed(_ key: String) -> Bool {
        rows.values.contains { $0.block.record.objectKey == key }
    }

    func mayName(_ key: String) -> Bool {
        !objects.isMovedBack && objects.released[key]?.state == .uploading
    }

    /// Records the key of an uploaded object in the row of its block.
    func name(_ key: String, of block: BlockRecord) {
        objects.released[key] = nil
        rows[BlockKey(block)]?.block.record.objectKey = key
        rows[BlockKey(block)]?.block.body = []
        rows[BlockKey(block)]?.describedSeen = block.deletionsSeen
        rows[BlockKey(block)]?.checkedAt = now
    }

    func release(objectOf block: BlockRecord) {
        guard let key = block.objectKey else { return }
        objects.released[key] = ObjectTables.Released(block: block, state: .retired, time: now)
    }

    /// The live blocks in the bucket whose rows meet a condition, by key.
    func movedRecords(where condition: (Row) -> Bool) -> [BlockRecord] {
        movedRecords.filter { rows[BlockKey($0)].map { $0.isLive && condition($0) } ?? false }
    }

    func note(_ unknown: UnknownObjects) {
        objects.unknownCount = unknown.count
        losses.removeAll { $0.cause == .objectsUnknown }
        if let times = unknown.times {
            losses.append(DataLoss(tenant: nil, range: times, cause: .objectsUnknown))
        }
    }

    func requireNewest(_ sweep: String) throws {
        guard objects.sweep == sweep else { throw StoreError.leaseLost("sweep \(sweep)") }
    }
}
