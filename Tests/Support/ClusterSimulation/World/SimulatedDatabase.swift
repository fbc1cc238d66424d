internal import ClusterInterface
internal import HashRing
internal import MetricsModel

/// The contents of the database, and its transactions.
///
/// Each method is one transaction, and changes nothing if it throws.
///
/// It behaves like EmbeddedStorage and PostgresStorage, whose behaviour `Tests/Storage/StorageTests` define.
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedDatabase: @unchecked Sendable {
    struct Row {
        var block: NewBlock
        var isLive: Bool
        /// When the bytes may be removed, in milliseconds by the database's clock; nil while the block is live.
        var removeAfter: Int64?
        var retentionDigest: Int64 = 0
        var storedAt: Int64 = 0
        var describedSeen: Int64 = -1
        var checkedAt: Int64 = 0
        var isDamaged = false
    }

    struct BlockKey: Hashable {
        var tenant: TenantID
        var id: BlockID

        init(_ record: BlockRecord) {
            tenant = record.tenant
            id = record.id
        }
    }

    struct LeaseRow {
        var epoch: Int64
        var expiresAt: Int64
    }

    struct MemberRow {
        var member: RingMember
        var heartbeatAt: Int64
        var storedThrough: Int64?
        var registeredAt: Int64
        var placedAt: Int64
        var zoneSince: Int64
        /// The last ``storedThrough`` that was known, or else the time of the registration.
        var wasStoredThrough: Int64
    }

    let endpoint = Endpoint<SimulatedDatabase>("database")
    var rows: [BlockKey: Row] = [:]
    /// Number of samples in all blocks that ingesters have stored.
    var publishedSamples: [TenantID: Int] = [:]
    var deletions: [SeriesDeletion] = []
    var deletionNumber: Int64 = 0
    var members: [String: MemberRow] = [:]
    var ringEpochs: [String: Int64] = [:]
    /// For each member that has left, the number of the last deletion request that it did not miss.
    var departures: [String: Int64] = [:]
    /// The zone of each member that has left, and when it left.
    var departed: [String: (zone: String, at: Int64)] = [:]
    /// All versions of the limits of tenants, oldest first.
    var overrides: [TenantOverridesRow] = []
    /// The time of the last heartbeat of each distributor.
    var distributors: [String: Int64] = [:]
    var elections = ElectionTable()
    var appliedRetentions: [AppliedRetention] = []
    var retentionPolicies: [TenantID: [RetentionHistory.Entry]] = [:]
    var leases: [String: LeaseRow] = [:]
    var leaseEpoch: Int64 = 0
    /// All versions of rule groups, oldest first.
    var ruleGroups: [RuleGroupRow] = []
    var ruleStates: [RuleGroupKey: RuleStateRow] = [:]
    /// Called with the former and the new state of a rule group.
    var onRuleState: (RuleStateRow?, RuleStateRow) -> Void = { _, _ in }
    /// The recorded data losses, which the simulation never acknowledges.
    var losses: [DataLoss] = []
    var terms: [String: Term] = [:]
    var unchecked: [StoreStatus.Unchecked] = []
    var objects = ObjectTables()
    /// The ID of the current term, which changes at each start of the database server.
    private(set) var term = ""
    /// An identifier that a database shares with the snapshots of its disk.
    var origin = "original"
    private(set) var createdAt: Int64 = 0
    private let simulator: Simulator

    init(_ simulator: Simulator) {
        self.simulator = simulator
        startServer(clockError: 0)
        createdAt = now
    }

    /// Starts a server with everything that was committed.
    func startServer(clockError: Int64) {
        endpoint.process?.kill()
        term = "\(simulator.stepCount)"
        endpoint.serve(
            self,
            in: SimulatedProcess("database", clockError: clockError, in: simulator)
        )
    }

    func stopServer() {
        endpoint.process?.kill()
        endpoint.close()
    }

    var now: Int64 { endpoint.process?.wallClock ?? simulator.wallClock }

    /// Blocks that queries find, sorted by tenant, start and id.
    var liveRecords: [BlockRecord] {
        rows.values.filter(\.isLive).map(\.block.record).sorted {
            ($0.tenant, $0.range.start, $0.id) < ($1.tenant, $1.range.start, $1.id)
        }
    }

    // MARK: Blocks

    func publish(_ block: NewBlock) throws -> Bool {
        let key = BlockKey(block.record)
        let newest =
            deletions.filter { $0.tenant == key.tenant && $0.phase != .ordered }.map(\.number).max()
            ?? 0
        guard let row = rows[key] else {
            var block = block
            block.record.deletionsSeen = block.deletionsSeen ?? newest
            try insert(Row(block: block, isLive: true))
            publishedSamples[key.tenant, default: 0] += block.record.sampleCount
            if block.deletionsSeen != nil { reopenDeletions(block.record) }
            return true
        }
        var record = row.block.record
        if let seen = block.deletionsSeen {
            guard !row.isLive || record.deletionsSeen < seen else { return false }
            record.deletionsSeen = max(record.deletionsSeen, seen)
            revive(record)
            reopenDeletions(record)
            return true
        }
        let meaning = deletions.filter {
            $0.tenant == key.tenant && $0.number > record.deletionsSeen
                && $0.range.overlaps(record.range)
        }
        if !row.isLive, meaning.isEmpty {
            revive(record)
            return true
        }
        guard row.isLive, meaning.allSatisfy({ $0.phase == .ordered }) else {
            throw StoreError.deleted(record.id, newest: newest)
        }
        return false
    }

    private func insert(_ row: Row) throws {
        var row = row
        let record = row.block.record
        guard record.objectKey.map(mayName) ?? true else {
            throw StoreError.refused("the upload took too long")
        }
        row.storedAt = now
        rows[BlockKey(record)] = row
        if let key = record.objectKey { name(key, of: record) }
    }

    private func revive(_ record: BlockRecord) {
        let key = BlockKey(record)
        rows[key]?.block.record = record
        rows[key]?.isLive = true
        rows[key]?.removeAfter = nil
    }

    func reopenDeletions(_ block: BlockRecord) {
        for index in deletions.indices
        where deletions[index].phase == .done && deletions[index].tenant == block.tenant
            && deletions[index].number > block.deletionsSeen
            && deletions[index].range.overlaps(block.range)
        {
            deletions[index].phase = .stored
            deletions[index].finishedAt = nil
        }
    }

    func blocks(of tenant: TenantID, overlapping range: TimeRange) -> [BlockRecord] {
        liveRecords.filter { $0.tenant == tenant && $0.range.overlaps(range) }
    }

    func read(_ wanted: BlockRead) throws -> [[UInt8]] {
        guard let row = rows[BlockKey(wanted.block)], row.block.record.objectKey == nil else {
            throw StoreError.missing("block \(wanted.block.id)")
        }
        return wanted.ranges.map { Array(row.block.body[$0]) }
    }

    func stage(_ block: NewBlock, under lease: Lease) throws {
        try require(lease)
        let key = BlockKey(block.record)
        let removal = now + 86_400_000
        if rows[key] == nil {
            try insert(Row(block: block, isLive: false, removeAfter: removal))
        } else if rows[key]?.isLive == false {
            rows[key]?.removeAfter = removal
        }
    }

    func replace(
        _ parents: [BlockRecord],
        with children: [BlockRecord],
        under lease: Lease,
        grace: Duration
    ) throws {
        try require(lease)
        var rows = rows
        try retire(parents, grace, in: &rows)
        for child in children {
            try show(child, seen: child.deletionsSeen, in: &rows)
        }
        self.rows = rows
    }

    func retireBlocks(endingBy time: Int64, under lease: Lease, grace: Duration) throws -> Int {
        try require(lease)
        let old = liveRecords.filter { $0.tenant == lease.tenant && $0.range.end <= time }
        try retire(old, grace, in: &rows)
        return old.count
    }

    func removeRetiredBlocks(of tenant: TenantID, limit: Int) -> RemovedBlocks {
        let due = rows.filter { key, row in
            key.tenant == tenant && !row.isLive && (row.removeAfter ?? .max) < now
        }
        var removed = RemovedBlocks()
        for key in due.keys.sorted(by: { $0.id < $1.id }).prefix(limit) {
            removed.count += 1
            removed.size += rows[key]?.block.record.size ?? 0
            if let record = rows[key]?.block.record { release(objectOf: record) }
            rows[key] = nil
        }
        return removed
    }

    private func retire(
        _ blocks: [BlockRecord],
        _ grace: Duration,
        in rows: inout [BlockKey: Row]
    ) throws {
        for block in blocks {
            guard let row = rows[BlockKey(block)], row.isLive,
                row.block.record.deletionsSeen == block.deletionsSeen
            else { throw StoreError.notLive(block.id) }
            rows[BlockKey(block)]?.isLive = false
            rows[BlockKey(block)]?.removeAfter = now + grace.microseconds / 1000
        }
    }

    private func show(
        _ child: BlockRecord,
        seen: Int64,
        in rows: inout [BlockKey: Row]
    ) throws {
        guard var row = rows[BlockKey(child)] else {
            throw StoreError.missing("block \(child.id)")
        }
        row.isLive = true
        row.removeAfter = nil
        row.block.record.level = child.level
        row.block.record.deletionsSeen = max(row.block.record.deletionsSeen, seen)
        rows[BlockKey(child)] = row
    }

    // MARK: Deletions

    func order(
        _ selectors: [String],
        of tenant: TenantID,
        in range: TimeRange
    ) -> SeriesDeletion {
        deletionNumber += 1
        let deletion = SeriesDeletion(
            tenant: tenant,
            number: deletionNumber,
            selectors: selectors,
            range: range,
            requestedAt: now
        )
        deletions.append(deletion)
        return deletion
    }

    func advance(_ deletion: SeriesDeletion, to phase: SeriesDeletion.Phase) -> Bool {
        let phases = SeriesDeletion.Phase.allCases
        let isUnseen = liveRecords.contains {
            $0.tenant == deletion.tenant && $0.deletionsSeen < deletion.number
                && $0.range.overlaps(deletion.range)
        }
        guard let index = deletions.firstIndex(where: { $0.number == deletion.number }),
            let before = phases.firstIndex(of: deletions[index].phase),
            let after = phases.firstIndex(of: phase), before < after,
            phase != .done || !isUnseen
        else { return false }
        deletions[index].phase = phase
        deletions[index].finishedAt = phase == .done ? now : nil
        return true
    }

    func rewrite(
        _ parent: BlockRecord,
        as children: [BlockRecord],
        seen: Int64,
        removed: [Int64: Int],
        under lease: Lease,
        grace: Duration
    ) throws {
        try require(lease)
        var rows = rows
        if children.contains(where: { $0.id == parent.id }) {
            guard rows[BlockKey(parent)]?.isLive == true else {
                throw StoreError.notLive(parent.id)
            }
        } else {
            try retire([parent], grace, in: &rows)
        }
        for child in children {
            try show(child, seen: seen, in: &rows)
        }
        self.rows = rows
        for index in deletions.indices {
            deletions[index].removedSamples += removed[deletions[index].number] ?? 0
        }
    }

    // MARK: Leases

    func acquireLease(_ name: String, of tenant: TenantID, lasting: Duration) -> Lease? {
        leaseEpoch += 1
        let key = "\(tenant.name)/\(name)"
        if let row = leases[key], row.expiresAt >= now { return nil }
        leases[key] = LeaseRow(
            epoch: leaseEpoch,
            expiresAt: now + lasting.microseconds / 1000
        )
        return Lease(tenant: tenant, name: name, epoch: leaseEpoch)
    }

    func renew(_ lease: Lease, lasting: Duration) throws {
        try require(lease)
        leases["\(lease.tenant.name)/\(lease.name)"]?.expiresAt =
            now + lasting.microseconds / 1000
    }

    func release(_ lease: Lease) {
        let key = "\(lease.tenant.name)/\(lease.name)"
        if leases[key]?.epoch == lease.epoch { leases[key] = nil }
    }

    func require(_ lease: Lease) throws {
        guard leases["\(lease.tenant.name)/\(lease.name)"]?.epoch == lease.epoch else {
            throw StoreError.leaseLost(lease.name)
        }
    }
}
