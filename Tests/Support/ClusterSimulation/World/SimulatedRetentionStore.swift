internal import ClusterInterface
internal import MetricsModel

/// The transactions of `RetentionStore`, as in StorageSchema.
struct SimulatedRetentionStore: RetentionStore {
    let client: DatabaseClient

    private typealias Key = SimulatedDatabase.BlockKey

    func history(of tenant: TenantID) async throws -> RetentionHistory {
        try await client.perform { Self.history(of: tenant, in: $0) }
    }

    func record(_ policy: RetentionPolicy, of tenant: TenantID) async throws -> RetentionHistory {
        try await client.perform { database in
            let entries = Self.history(of: tenant, in: database).recording(policy).entries
            database.retentionPolicies[tenant] =
                client.plantedBug == .retentionDelayIgnored ? entries.suffix(1) : entries
            return Self.history(of: tenant, in: database)
        }
    }

    func add(_ applied: AppliedRetention) async throws {
        try await client.perform { $0.add(applied) }
    }

    func appliedRetentions(of tenant: TenantID) async throws -> [AppliedRetention] {
        try await client.perform { $0.appliedRetentions.filter { $0.tenant == tenant } }
    }

    func lastRecovery() async throws -> Int64 {
        try await client.perform { $0.objects.recoveredAt }
    }

    func recoveredDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after name: String,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        try await client.perform { database in
            let found = database.objects.recoveredDeletions.filter {
                $0.tenant == tenant && $0.range.overlaps(range) && $0.name > name
            }
            return Array(found.sorted { $0.name < $1.name }.prefix(limit))
        }
    }

    func blocks(
        of tenant: TenantID,
        endingIn range: TimeRange,
        notMarked digests: [Int64],
        limit: Int
    ) async throws -> [BlockRecord] {
        try await client.perform { database in
            let found = database.blocks(of: tenant, overlapping: range).filter { block in
                block.range.end <= range.end
                    && !digests.contains(Self.digest(of: block, in: database))
            }
            return Array(found.prefix(limit))
        }
    }

    func mark(_ blocks: [BlockID], of tenant: TenantID, with digest: Int64) async throws {
        try await client.perform { database in
            for key in database.rows.keys where key.tenant == tenant && blocks.contains(key.id) {
                database.rows[key]?.retentionDigest = digest
            }
        }
    }

    func marks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockID: Int64] {
        try await client.perform { database in
            let marks = database.blocks(of: tenant, overlapping: range).map {
                ($0.id, Self.digest(of: $0, in: database))
            }
            return Dictionary(uniqueKeysWithValues: marks.filter { $0.1 != 0 })
        }
    }

    func usage(
        startingIn range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage] {
        try await client.perform { database in
            let blocks = database.liveRecords.filter {
                $0.tenant.name > last?.name ?? "" && range.contains($0.range.start)
            }
            let tenants = Dictionary(grouping: blocks, by: \.tenant).sorted { $0.key < $1.key }
            return tenants.prefix(limit).map { tenant, blocks in
                StorageUsage(
                    tenant: tenant,
                    blockCount: blocks.count,
                    sampleCount: blocks.map(\.sampleCount).reduce(0, +),
                    size: blocks.map(\.size).reduce(0, +)
                )
            }
        }
    }

    private static func history(
        of tenant: TenantID,
        in database: SimulatedDatabase
    ) -> RetentionHistory {
        RetentionHistory(entries: database.retentionPolicies[tenant] ?? [], now: database.now)
    }

    private static func digest(of block: BlockRecord, in database: SimulatedDatabase) -> Int64 {
        database.rows[Key(block)]?.retentionDigest ?? 0
    }
}

extension SimulatedDatabase {
    func add(_ applied: AppliedRetention) {
        appliedRetentions.removeAll { $0.name == applied.name && $0.time < applied.time }
        guard !appliedRetentions.contains(where: { $0.name == applied.name }) else { return }
        appliedRetentions.append(applied)
    }
}
