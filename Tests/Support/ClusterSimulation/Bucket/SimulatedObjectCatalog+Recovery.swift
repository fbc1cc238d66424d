internal import ClusterInterface
internal import MetricsModel

/// The transactions for writing the catalog's metadata to the bucket, and for recovering the catalog from it.
extension SimulatedObjectCatalog {
    func deletions(
        of tenant: TenantID?,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        guard plantedBug != .deletionsNotDescribed else { return [] }
        return try await client.perform { database in
            (database.objects.recoveredDeletions + database.deletions).filter {
                $0.tenant == tenant ?? $0.tenant && $0.range.overlaps(range)
            }
        }
    }

    func undescribedDeletions(limit: Int) async throws -> [SeriesDeletion] {
        guard plantedBug != .deletionsNotDescribed else { return [] }
        return try await client.perform { database in
            Array(
                database.deletions.filter {
                    !database.objects.describedDeletions.contains($0.number)
                }.prefix(limit)
            )
        }
    }

    func noteDescribed(_ deletion: SeriesDeletion) async throws {
        try await client.perform { _ = $0.objects.describedDeletions.insert(deletion.number) }
    }

    func appliedRetentions(onlyUndescribed: Bool) async throws -> [AppliedRetention] {
        try await client.perform { database in
            let omitted = onlyUndescribed ? database.objects.describedRetentions : []
            return database.appliedRetentions.filter { !omitted.contains($0) }
        }
    }

    func addDescribed(_ applied: AppliedRetention) async throws {
        try await client.perform { database in
            database.add(applied)
            database.objects.describedRetentions.append(applied)
        }
    }

    func undescribedBlocks(limit: Int) async throws -> [BlockRecord] {
        try await client.perform {
            Array(
                $0.movedRecords { $0.describedSeen != $0.block.record.deletionsSeen }.prefix(limit)
            )
        }
    }

    func noteDescribed(_ block: BlockRecord) async throws {
        try await client.perform { database in
            guard database.rows[Key(block)]?.block.record.objectKey == block.objectKey else {
                return
            }
            database.rows[Key(block)]?.describedSeen = block.deletionsSeen
        }
    }

    func unmarkedObjects(limit: Int) async throws -> [RetiredObject] {
        try await client.perform { database in
            let retired = database.objects.released.filter { $0.value.state == .retired }.sorted {
                $0.key < $1.key
            }
            let found = retired.compactMap { key, released -> RetiredObject? in
                let live = database.blocks(
                    of: released.block.tenant,
                    overlapping: released.block.range
                )
                let successors = live.compactMap(\.objectKey)
                return successors.count == live.count
                    ? RetiredObject(key: key, successors: successors) : nil
            }
            return Array(found.prefix(limit))
        }
    }

    func noteMarked(_ keys: [String]) async throws {
        try await client.perform { database in
            for key in keys { database.objects.released[key]?.state = .marked }
        }
    }

    func adoptKeys(_ keys: ObjectKeys, location: String, ownership: String) async throws {
        try await client.perform {
            ($0.objects.keys, $0.objects.location, $0.objects.ownership) = (
                keys, location, ownership
            )
        }
    }

    /// Does nothing, whereas the real catalog may record a possible data loss.
    ///
    /// The checks tolerate missing samples in the time range of a recorded loss, so a record could hide a bug.
    func noteRepeating(_ deletion: SeriesDeletion) {}

    func noteRecovered(_ deletion: SeriesDeletion) async throws {
        try await client.perform { database in
            database.objects.recoveredDeletions.append(deletion)
            for block in database.blocks(of: deletion.tenant, overlapping: deletion.range) {
                database.rows[Key(block)]?.describedSeen = -1
            }
        }
    }

    func enter(_ block: NewBlock, isDescribed: Bool, insteadOf lostKey: String?) async throws {
        try await client.perform { database in
            let record = block.record
            if let row = database.rows[Key(record)],
                lostKey == nil || row.block.record.objectKey != lostKey
            {
                var same = row.block
                same.deletionsSeen = record.deletionsSeen
                _ = try database.publish(same)
                if !database.isNamed(record.objectKey ?? "") { database.release(objectOf: record) }
                return
            }
            database.rows[Key(record)] = SimulatedDatabase.Row(
                block: block,
                isLive: true,
                storedAt: database.now,
                describedSeen: isDescribed ? record.deletionsSeen : -1
            )
            database.reopenDeletions(record)
        }
    }

    func release(_ block: BlockRecord, for children: [BlockRecord]) async throws {
        try await client.perform { database in
            for child in children {
                guard var staged = database.rows[Key(child)]?.block else {
                    throw StoreError.missing("block \(child.id)")
                }
                staged.deletionsSeen = child.deletionsSeen
                _ = try database.publish(staged)
            }
            if !database.isNamed(block.objectKey ?? "") { database.release(objectOf: block) }
        }
    }

    func finishRecovery(leaving unknown: UnknownObjects) async throws {
        try await client.perform { database in
            database.objects.recoveredAt = database.now
            database.note(unknown)
        }
    }
}
