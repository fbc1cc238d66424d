internal import ClusterInterface
internal import HashRing
internal import MetricsModel

/// The assignment of a request's rows to ingesters.
struct WritePlan {
    /// The batch for one ingester.
    struct Target {
        /// The ingester's position in the ring's list of members.
        var member: Int
        var batch: WriteBatch
        /// For each row of the batch, its row in the request; nil if the batch has all rows in order.
        var rows: [UInt32]?
        /// For each metadata entry of the batch, its index in the request; nil if the batch has all entries in order.
        var metadataEntries: [UInt32]?
        /// The rows of the batch that are sent with their series key.
        var rowsWithKey: [UInt32]

        func requestRow(_ row: Int) -> Int { rows.map { Int($0[row]) } ?? row }

        func requestMetadata(_ entry: Int) -> Int {
            metadataEntries.map { Int($0[entry]) } ?? entry
        }
    }

    private(set) var targets: [Target] = []
    private(set) var groups: [QuorumWrite.Group] = []
    /// For each target, the failure domain it is in.
    private(set) var domains: [UInt32] = []
    /// For each row of the request, its group; nil if there is only one group.
    private(set) var groupOfRow: [UInt32]?
    /// For each metadata entry of the request, its group; nil if there is only one group.
    private(set) var groupOfMetadata: [Int]?

    /// - Throws: ``PlanError`` if a row has healthy ingesters in fewer failure domains than its quorum needs.
    init(_ write: PreparedWrite, to destinations: WriteTargets, quorum: Quorum) throws(PlanError) {
        let ring = destinations.ring
        if let replicas = ring.commonReplicas(replicationFactor: quorum.replicationFactor) {
            for member in replicas {
                targets.append(Self.wholeTarget(write, member: member, of: destinations))
                domains.append(Self.domain(of: member, ring, quorum))
            }
            try addGroup(ReplicaSet(0..<replicas.count), quorum: quorum)
            return
        }
        try distribute(write, over: destinations, quorum: quorum)
    }

    func group(ofRow row: Int) -> Int { groupOfRow.map { Int($0[row]) } ?? 0 }

    func group(ofMetadata entry: Int) -> Int { groupOfMetadata?[entry] ?? 0 }

    /// The batch for an ingester that gets all rows; it shares all columns with the request, except the series keys.
    private static func wholeTarget(
        _ write: PreparedWrite,
        member: Int,
        of destinations: WriteTargets
    ) -> Target {
        var batch = write.emptyBatch
        batch.fingerprints = write.fingerprints
        batch.sampleEnds = write.sampleEnds
        batch.timestamps = write.timestamps
        batch.values = write.values
        batch.startTimestamps = write.startTimestamps
        batch.histogramEnds = write.histogramEnds
        batch.histograms = write.histograms
        batch.exemplarEnds = write.exemplarEnds
        batch.exemplars = write.exemplars
        batch.metadata = write.metadata
        var target = Target(member: member, batch: batch, rows: nil, rowsWithKey: [])
        let slotMask: UInt64 = 1 << UInt64(destinations.slots[member])
        if write.masks.reduce(slotMask, &) != 0 {
            target.batch.keyEnds = [UInt32](repeating: 0, count: write.rowCount)
            return target
        }
        var keySize = 0
        for row in 0..<write.rowCount where write.masks[row] & slotMask == 0 {
            keySize += write.receivedKeySize(ofRow: row)
        }
        target.batch.keys.reserveCapacity(keySize)
        target.batch.keyEnds.reserveCapacity(write.rowCount)
        for row in 0..<write.rowCount {
            if write.masks[row] & slotMask == 0 { target.appendKey(ofRow: row, in: write) }
            target.batch.keyEnds.append(UInt32(target.batch.keys.count))
        }
        return target
    }

    private mutating func distribute(
        _ write: PreparedWrite,
        over destinations: WriteTargets,
        quorum: Quorum
    ) throws(PlanError) {
        let ring = destinations.ring
        var numbers = ReplicaSetNumbers()
        var targetOfMember = [Int](repeating: -1, count: ring.members.count)
        var groupOfRow: [UInt32] = []
        groupOfRow.reserveCapacity(write.rowCount)
        for fingerprint in write.fingerprints {
            let replicas = ring.replicas(
                for: fingerprint.token,
                replicationFactor: quorum.replicationFactor
            )
            let group = try group(of: replicas, &numbers, &targetOfMember, write, ring, quorum)
            groupOfRow.append(UInt32(group))
        }
        // Metadata is placed on the ring by the hash of its metric name. It cannot follow the metric's series, because
        // those are spread over all ingesters.
        let metadataGroups = try write.metadata.map { entry throws(PlanError) in
            let replicas = ring.replicas(
                for: Fingerprint(metricName: entry.name, seed: write.seed).token,
                replicationFactor: quorum.replicationFactor
            )
            return try group(of: replicas, &numbers, &targetOfMember, write, ring, quorum)
        }
        var rows = [[UInt32]](repeating: [], count: targets.count)
        for (row, group) in groupOfRow.enumerated() {
            for target in groups[Int(group)].targets { rows[target].append(UInt32(row)) }
        }
        for target in targets.indices {
            targets[target].fill(
                rows[target],
                of: write,
                slot: destinations.slots[targets[target].member]
            )
        }
        for (number, group) in metadataGroups.enumerated() {
            for target in groups[group].targets {
                targets[target].batch.metadata.append(write.metadata[number])
                targets[target].metadataEntries?.append(UInt32(number))
            }
        }
        groupOfMetadata = metadataGroups
        self.groupOfRow = groupOfRow
    }

    /// Returns the number of the group with these replicas, and adds any replica that is not yet in ``targets``.
    private mutating func group(
        of replicas: ReplicaSet,
        _ numbers: inout ReplicaSetNumbers,
        _ targetOfMember: inout [Int],
        _ write: PreparedWrite,
        _ ring: HashRing,
        _ quorum: Quorum
    ) throws(PlanError) -> Int {
        let group = numbers.number(of: replicas)
        guard group == groups.count else { return group }
        for member in replicas where targetOfMember[member] < 0 {
            targetOfMember[member] = targets.count
            domains.append(Self.domain(of: member, ring, quorum))
            targets.append(
                Target(
                    member: member,
                    batch: write.emptyBatch,
                    rows: [],
                    metadataEntries: [],
                    rowsWithKey: []
                )
            )
        }
        try addGroup(ReplicaSet(replicas.map { targetOfMember[$0] }), quorum: quorum)
        return group
    }

    private static func domain(of member: Int, _ ring: HashRing, _ quorum: Quorum) -> UInt32 {
        ring.failureDomain(of: member, replicationFactor: quorum.replicationFactor)
    }

    /// - Parameter members: The replicas of the group, as positions in ``targets``.
    private mutating func addGroup(_ members: ReplicaSet, quorum: Quorum) throws(PlanError) {
        let reachable = Set(members.map { domains[$0] }).count
        guard reachable >= quorum.write else {
            throw PlanError(healthy: members.count, domains: reachable, required: quorum.write)
        }
        groups.append(QuorumWrite.Group(targets: members, required: quorum.write))
    }
}

/// Too few ingesters are healthy for some series, or they are in too few zones.
struct PlanError: Error, Equatable {
    var healthy: Int
    /// The number of failure domains that the healthy ingesters are in.
    var domains: Int
    var required: Int
}

extension WritePlan.Target {
    /// Adds the key of a row to the batch.
    fileprivate mutating func appendKey(ofRow row: Int, in write: PreparedWrite) {
        write.withKey(ofRow: row) { batch.keys.append(contentsOf: $0) }
        rowsWithKey.append(UInt32(batch.keyEnds.count))
    }

    /// Fills the batch with the given rows of the request.
    ///
    /// A row is sent without its series key if the ingester already has the row's labels.
    ///
    /// - Parameter slot: The ingester's slot in ``KnownSeries``; nil if all rows need their keys.
    fileprivate mutating func fill(_ rows: [UInt32], of write: PreparedWrite, slot: Int?) {
        self.rows = rows
        batch.fingerprints = rows.map { write.fingerprints[Int($0)] }
        batch.keyEnds.reserveCapacity(rows.count)
        batch.sampleEnds.reserveCapacity(rows.count)
        batch.timestamps.reserveCapacity(rows.count)
        batch.values.reserveCapacity(rows.count)
        for row in rows {
            let row = Int(row)
            if slot.map({ write.masks[row] >> UInt64($0) & 1 == 0 }) ?? true {
                appendKey(ofRow: row, in: write)
            }
            batch.keyEnds.append(UInt32(batch.keys.count))
            let samples = write.sampleRange(ofRow: row)
            for sample in samples {
                batch.timestamps.append(write.timestamps[sample])
                batch.values.append(write.values[sample])
            }
            if !write.startTimestamps.isEmpty {
                batch.startTimestamps.append(contentsOf: write.startTimestamps[samples])
            }
            batch.sampleEnds.append(UInt32(batch.timestamps.count))
            if !write.histogramEnds.isEmpty { appendHistograms(ofRow: row, in: write) }
            if !write.exemplarEnds.isEmpty {
                batch.exemplars.append(contentsOf: write.exemplars[write.exemplarRange(ofRow: row)])
                batch.exemplarEnds.append(UInt32(batch.exemplars.count))
            }
        }
        // Even if the request has start timestamps, the rows in this batch may have none.
        batch.startTimestamps.emptyIfUnknown()
        batch.histograms.startTimestamps.emptyIfUnknown()
    }

    private mutating func appendHistograms(ofRow row: Int, in write: PreparedWrite) {
        let range = write.histogramRange(ofRow: row)
        batch.histograms.timestamps.append(contentsOf: write.histograms.timestamps[range])
        batch.histograms.values.append(contentsOf: write.histograms.values[range])
        if !write.histograms.startTimestamps.isEmpty {
            batch.histograms.startTimestamps
                .append(contentsOf: write.histograms.startTimestamps[range])
        }
        batch.histogramEnds.append(UInt32(batch.histograms.timestamps.count))
    }

    /// The batch of the rows whose labels an ingester has asked for.
    func resend(_ unknownRows: [UInt32], of write: PreparedWrite) -> WritePlan.Target {
        var target = WritePlan.Target(
            member: member,
            batch: write.emptyBatch,
            rows: [],
            rowsWithKey: []
        )
        target.fill(
            unknownRows.map { UInt32(requestRow(Int($0))) },
            of: write,
            slot: nil
        )
        return target
    }
}

/// Assigns numbers to replica sets in order of appearance; uses open addressing for speed, as it runs for each series.
private struct ReplicaSetNumbers {
    private var sets: [ReplicaSet] = []
    /// The hash table, in which each slot holds the number of a set plus one; 0 is a free slot.
    private var buckets = [UInt32](repeating: 0, count: 256)

    /// The number of the set; a new set gets the next number.
    mutating func number(of set: ReplicaSet) -> Int {
        var bucket = Int(truncatingIfNeeded: set.mixedBits) & (buckets.count - 1)
        while buckets[bucket] != 0 {
            let number = Int(buckets[bucket]) - 1
            if sets[number] == set { return number }
            bucket = (bucket + 1) & (buckets.count - 1)
        }
        sets.append(set)
        buckets[bucket] = UInt32(sets.count)
        if 2 * sets.count > buckets.count { grow() }
        return sets.count - 1
    }

    private mutating func grow() {
        buckets = [UInt32](repeating: 0, count: 2 * buckets.count)
        for (number, set) in sets.enumerated() {
            var bucket = Int(truncatingIfNeeded: set.mixedBits) & (buckets.count - 1)
            while buckets[bucket] != 0 { bucket = (bucket + 1) & (buckets.count - 1) }
            buckets[bucket] = UInt32(number + 1)
        }
    }
}

extension [Int64] {
    /// Empties a column of start timestamps if all are unknown.
    mutating func emptyIfUnknown() {
        if allSatisfy({ $0 == 0 }) { removeAll() }
    }
}

extension Fingerprint {
    /// The hash that decides a metric's place on the ring for its metadata.
    fileprivate init(metricName: String, seed: TenantSeed) {
        var name = metricName
        self = name.withUTF8 { Fingerprint(seed: seed, key: UnsafeRawBufferPointer($0)) }
    }
}

extension PreparedWrite {
    fileprivate var emptyBatch: WriteBatch {
        var batch = WriteBatch(tenant: tenant)
        batch.isFromClient = isFromClient
        return batch
    }
}
