internal import ClusterInterface
internal import MetricsModel

/// The transactions of `ObjectCatalog`, as in StorageSchema.
struct SimulatedObjectCatalog: ObjectCatalog {
    let client: DatabaseClient
    let plantedBug: PlantedBug?

    typealias Key = SimulatedDatabase.BlockKey

    func state() async throws -> BucketState {
        try await client.perform { database in
            var state = BucketState(keys: database.objects.keys)
            state.location = database.objects.location
            state.isMovedBack = database.objects.isMovedBack
            state.movedBlock = database.movedRecords.first
            state.sweepBeganAge = database.objects.sweepBeganAt.map { database.now - $0 }
            state.sweepFinishedAge = database.objects.sweepFinishedAt.map { database.now - $0 }
            state.missingCount = database.objects.missingCount
            state.unknownCount = database.objects.unknownCount
            state.damagedBlocks = database.movedRecords(where: \.isDamaged)
            state.isSweptInTerm = database.objects.sweepTerm == database.term
            state.isSweptByOwner = database.objects.isSweptByOwner
            state.ownership = database.objects.ownership
            state.database = DatabaseIdentity(origin: database.origin, term: database.term)
            if plantedBug == .copiesOwnBucket {
                state.database = DatabaseIdentity(origin: "any", term: "any")
            }
            (state.createdAt, state.now) = (database.createdAt, database.now)
            return state
        }
    }

    func setOwnership(_ ownership: String, replacing old: String) async throws -> Bool {
        try await client.perform { database in
            guard database.objects.ownership == old else { return false }
            database.objects.ownership = ownership
            return true
        }
    }

    func readFromDatabase(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        try await client.perform { database in try wanted.map { try database.read($0) } }
    }

    func currentRecords(of blocks: [BlockRecord]) async throws -> [BlockRecord] {
        guard plantedBug != .oldRecordsTrusted else { return blocks }
        return try await client.perform { database in
            blocks.compactMap { database.rows[Key($0)]?.block.record }
        }
    }

    // MARK: Moving

    func adopt(_ location: String, hasMovedBlocks: Bool) async throws -> Bool {
        try await client.perform { database in
            if hasMovedBlocks || database.movedRecords.isEmpty {
                database.objects.location = location
            }
            return database.objects.location == location
        }
    }

    func blocksToMove(endingBy time: Int64, limit: Int) async throws -> [BlockRecord] {
        try await client.perform { Array($0.blocksToMove(endingBy: time).prefix(limit)) }
    }

    func beginMove(of block: BlockRecord, to key: String) async throws -> Bool {
        try await client.perform { database in
            guard database.mayMove(block) else { return false }
            database.objects.released[key] = .init(
                block: block,
                state: .uploading,
                time: database.now
            )
            return true
        }
    }

    func beginUpload(of block: BlockRecord, to key: String, isImport: Bool) async throws {
        try await client.perform {
            $0.objects.released[key] = .init(block: block, state: .uploading, time: $0.now)
            if isImport { $0.objects.released[key]?.importTerm = $0.term }
        }
    }

    func ageOfLateBlocks(of tenant: TenantID, in range: TimeRange) async throws -> Int64? {
        try await client.perform { database in
            database.blocks(of: tenant, overlapping: range).filter { $0.level < 2 }
                .compactMap { database.rows[Key($0)].map { database.now - $0.storedAt } }.min()
        }
    }

    func finishMove(of block: BlockRecord, to key: String, in location: String) async throws -> Bool
    {
        try await client.perform { database in
            guard database.mayMove(block), database.objects.location == location,
                database.mayName(key)
            else { return false }
            database.name(key, of: block)
            return true
        }
    }

    func setMovedBack(_ isMovedBack: Bool) async throws {
        try await client.perform { $0.objects.isMovedBack = isMovedBack }
    }

    func movedBlocks(after key: String, limit: Int) async throws -> [BlockRecord] {
        try await client.perform {
            Array($0.movedRecords.filter { $0.objectKey ?? "" > key }.prefix(limit))
        }
    }

    func moveBack(_ block: BlockRecord, body: [UInt8]) async throws -> Bool {
        try await client.perform { database in
            guard let key = block.objectKey,
                database.rows[Key(block)]?.block.record.objectKey == key
            else { return false }
            database.rows[Key(block)]?.block.record.objectKey = nil
            database.rows[Key(block)]?.block.body = body
            database.release(objectOf: block)
            return true
        }
    }

    // MARK: Sweeping

    func beginSweep(_ sweep: String, found: String, isOwner: Bool) async throws -> Bool {
        try await client.perform { database in
            let isUnknown = found != database.objects.sweep && found != database.objects.sweepFound
            database.objects.sweep = sweep
            database.objects.sweepFound = found
            database.objects.sweepBeganAt = database.now
            (database.objects.begunTerm, database.objects.isSweptByOwner) = (database.term, isOwner)
            for key in database.objects.released.keys where isUnknown {
                database.objects.released[key]?.time = database.now
            }
            return isUnknown
        }
    }

    func lookUp(_ keys: [String]) async throws -> KnownObjects {
        try await client.perform { database in
            let unnamed = keys.filter { !database.isNamed($0) }
            for key in unnamed
            where plantedBug == .missingRowsTrusted && database.objects.released[key] == nil {
                guard let block = database.liveRecords.first else { break }
                database.objects.released[key] = .init(
                    block: block,
                    state: .marked,
                    time: database.now
                )
            }
            let uploading = unnamed.filter { database.objects.released[$0]?.state == .uploading }
            return KnownObjects(
                named: database.movedRecords.filter { keys.contains($0.objectKey ?? "") },
                released: unnamed.filter { database.objects.released[$0] != nil },
                uploading: uploading,
                earlierImports: uploading.filter {
                    database.objects.released[$0]?.importTerm ?? database.term != database.term
                }
            )
        }
    }

    func note(_ keys: [String], in sweep: String) async throws {
        try await client.perform { database in
            try database.requireNewest(sweep)
            for key in keys { database.objects.seen[key] = sweep }
        }
    }

    func condemn(
        _ keys: [String],
        releasedFor age: Duration,
        in sweep: String
    ) async throws -> [String] {
        try await client.perform { database in
            try database.requireNewest(sweep)
            let latest =
                database.now - (plantedBug == .objectsNotKept ? 0 : age.microseconds / 1000)
            let due = keys.filter {
                database.objects.released[$0]?.time ?? .max <= latest && !database.isNamed($0)
            }
            for key in due {
                if database.objects.released[key]?.state == .uploading {
                    database.objects.released[key]?.time = database.now
                }
                database.objects.released[key]?.state = .marked
            }
            return due.filter { database.objects.released[$0]?.time ?? .max <= latest }
        }
    }

    func blocks(unseenBy sweep: String, limit: Int) async throws -> [BlockRecord] {
        try await client.perform { database in
            Array(
                database.movedRecords {
                    database.objects.seen[$0.block.record.objectKey ?? ""] != sweep
                }.prefix(limit)
            )
        }
    }

    func finishSweep(_ sweep: String, with result: SweepResult) async throws {
        try await client.perform { database in
            try database.requireNewest(sweep)
            database.objects.seen = database.objects.seen.filter { $0.value == sweep }
            database.objects.sweepTerm = database.objects.begunTerm
            database.objects.sweepFinishedAt = database.now
            database.objects.missingCount = result.missingCount
            database.note(result.unknown)
        }
    }

    // MARK: Checking

    func blocks(uncheckedFor age: Duration, limit: Int) async throws -> [BlockRecord] {
        try await client.perform { database in
            Array(
                database.movedRecords { $0.checkedAt <= database.now - age.microseconds / 1000 }
                    .prefix(limit)
            )
        }
    }

    func noteChecked(_ block: BlockRecord, isDamaged: Bool) async throws {
        try await client.perform { database in
            guard database.rows[Key(block)]?.block.record.objectKey == block.objectKey else {
                return
            }
            database.rows[Key(block)]?.checkedAt = database.now
            database.rows[Key(block)]?.isDamaged = isDamaged
        }
    }

    func movedTotal() async throws -> BlockTotal {
        try await client.perform { $0.movedRecords.reduce(into: BlockTotal()) { $0.add($1) } }
    }
}
