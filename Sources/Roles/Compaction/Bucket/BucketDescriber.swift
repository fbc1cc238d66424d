internal import ClusterInterface
internal import MetricsModel

/// Writes into the bucket what a recovery needs besides the bytes of blocks.
///
/// This consists of the deletion requests, the retention policies that have removed series, a description of each
/// object, and a mark for each object that was replaced.
package struct BucketDescriber: Sendable {
    private let bucket: ManagedBucket

    package init(_ bucket: ManagedBucket) { self.bucket = bucket }

    /// Writes the deletion requests that the bucket lacks; if there are none, the bucket is not contacted.
    ///
    /// If the database is still waiting to become the owner of the bucket, each request is written as an
    /// ``UnconfirmedRequest``, and then ``NotOwner`` is thrown.
    ///
    /// - Throws: `StoreError`, `ObjectStoreError`, `BlockElsewhere`, ``NotOwner``.
    package func describeDeletions() async throws {
        while true {
            let deletions = try await bucket.catalog.undescribedDeletions(
                limit: ManagedBucket.pageSize
            )
            guard !deletions.isEmpty else { return }
            let right = try await BucketOwner(bucket).claim()
            if case .waiting = right {
                try await describeAsUnconfirmed(deletions, areUndone: false)
            }
            guard right == .owner else { throw NotOwner(right) }
            let keys = try await bucket.catalog.state().keys
            _ = try await deletions.mapTogether { deletion in
                try await describe(deletion, in: keys)
                try await bucket.catalog.noteDescribed(deletion)
            }
        }
    }

    /// Writes all documents that the bucket lacks, unless another process is doing so.
    ///
    /// - Throws: As ``describeDeletions()``.
    package func describeAll() async throws {
        try await describeDeletions()
        try await describeRetentions()
        let catalog = bucket.catalog
        // Check before acquiring the lease: most rounds find nothing, and in SQLite the lease waits for other writes.
        var isDue = try await !catalog.undescribedBlocks(limit: 1).isEmpty
        if !isDue { isDue = try await !catalog.unmarkedObjects(limit: 1).isEmpty }
        guard isDue else { return }
        _ = try await bucket.underLease("descriptions") { _ in
            while try await describeBlocks() {}
            while try await markRetiredObjects() {}
        }
    }

    func describe(_ block: BlockRecord, as key: String) async throws {
        let deletions = try await bucket.catalog.deletions(
            of: block.tenant,
            overlapping: block.range
        )
        if let pointer = ObjectKeys.pointer(to: key) {
            try await bucket.objects.put(Array(key.utf8), as: pointer)
        }
        let description = ObjectDescription(of: block, deletions: deletions)
        try await bucket.objects.put(description.bytes, as: ObjectKeys.description(of: key))
    }

    func describe(_ deletion: SeriesDeletion, in keys: ObjectKeys) async throws {
        try await bucket.objects.put(deletion.bytes, as: keys.deletion(named: deletion.name))
    }

    func describe(_ applied: AppliedRetention, in keys: ObjectKeys) async throws {
        let key = keys.retention(named: applied.name)
        do {
            // Keep the record in the bucket unless `applied` is newer. A database that was restored from a backup may
            // have an outdated time for the policy.
            let stored = try await bucket.objects.document(AppliedRetention.self, at: key)
            if let stored, stored.time >= applied.time { return }
        } catch is DamagedDocument {}
        try await bucket.objects.put(applied.bytes, as: key)
    }

    private func describeRetentions() async throws {
        let retentions = try await bucket.catalog.appliedRetentions(onlyUndescribed: true)
        guard !retentions.isEmpty else { return }
        try await BucketOwner(bucket).require()
        let keys = try await bucket.catalog.state().keys
        _ = try await retentions.mapTogether { applied in
            try await describe(applied, in: keys)
            try await bucket.catalog.addDescribed(applied)
        }
    }

    func describeAsUnconfirmed(_ deletions: [SeriesDeletion], areUndone: Bool) async throws {
        let state = try await bucket.catalog.state()
        // Skip requests that are already in the bucket, because this runs every few seconds while the database waits to
        // become the owner.
        let listed = try await bucket.objects.list(prefix: state.keys.unconfirmedPrefix, from: nil)
        let known = Set(listed.objects.map { ByteString($0.key) })
        _ = try await deletions.mapTogether { deletion in
            let key = state.keys.unconfirmed(named: deletion.name)
            guard areUndone || !known.contains(ByteString(key)) else { return }
            let request = UnconfirmedRequest(deletion, isUndone: areUndone, in: state)
            try await bucket.objects.put(request.bytes, as: key)
        }
    }

    /// - Returns: Whether more blocks may still need a description.
    private func describeBlocks() async throws -> Bool {
        let blocks = try await bucket.catalog.undescribedBlocks(limit: ManagedBucket.pageSize)
        guard !blocks.isEmpty else { return false }
        try await BucketOwner(bucket).require()
        _ = try await blocks.mapTogether { block in
            try await describe(block, as: block.objectKey ?? "")
            try await bucket.catalog.noteDescribed(block)
        }
        return blocks.count == ManagedBucket.pageSize
    }

    /// - Returns: Whether more retired objects may still need a mark.
    private func markRetiredObjects() async throws -> Bool {
        let limit = 100
        let retired = try await bucket.catalog.unmarkedObjects(limit: limit)
        guard !retired.isEmpty else { return false }
        try await BucketOwner(bucket).require()
        // Write the retention policies before the retirement marks. A recovery skips marked objects, so only the
        // policies can tell the recovery which series of those objects have expired.
        try await describeRetentions()
        _ = try await retired.mapTogether { object in
            let mark = RetirementMark(successors: object.successors)
            try await bucket.objects.put(mark.bytes, as: ObjectKeys.retirement(of: object.key))
        }
        try await bucket.catalog.noteMarked(retired.map(\.key))
        return retired.count == limit
    }
}
