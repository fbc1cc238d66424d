internal import ClusterInterface
internal import MetricsModel

extension SQLObjectCatalog {
    func adoptKeys(_ keys: ObjectKeys, location: String, ownership: String) async throws {
        try await store.write(.cluster) { connection in
            let adoptedAt = try connection.query(
                "select \(.nowMilliseconds) from bucket where store_id <> \(keys.store)"
            ) { try $0.integer(0) }
            if let now = adoptedAt.first {
                try Store.record(DataLoss(ofUnknownBlocksBefore: now), isNew: true, connection)
            }
            _ = try connection.execute(
                """
                update bucket set store_id = \(keys.store), former_stores = \(.texts(keys.formerStores)),
                    location = \(location), ownership = \(ownership)
                """
            )
        }
    }

    func noteRepeating(_ deletion: SeriesDeletion) async throws {
        let (tenant, range) = (deletion.tenant, deletion.range)
        try await store.write(.tenant(tenant)) { connection in
            let later = try connection.query(
                """
                select min(start_time), max(end_time) from blocks
                where tenant_id = \(tenant) and state = 'live'
                    and end_time > \(range.start) and start_time < \(range.end)
                    and \(.milliseconds(of: "created_at")) > \(deletion.requestedAt)
                group by tenant_id
                """
            ) { try $0.range(0, 1) }
            guard let blocks = later.first else { return }
            let times = TimeRange(
                start: max(range.start, blocks.start),
                end: min(range.end, blocks.end)
            )
            try Store.record(
                DataLoss(repeatingDeletionOf: tenant, in: times),
                isNew: true,
                connection
            )
        }
    }

    func noteRecovered(_ deletion: SeriesDeletion) async throws {
        let (tenant, range) = (deletion.tenant, deletion.range)
        try await store.write(.tenant(tenant)) { connection in
            try connection.execute(
                """
                insert into recovered_deletions (tenant_id, name, selectors, start_time, end_time, requested_at, is_undone)
                values (\(tenant), \(deletion.name), \(.texts(deletion.selectors)), \(range.start), \(range.end),
                    \(deletion.requestedAt), \(deletion.phase == .ordered ? 1 : 0))
                on conflict (tenant_id, name) do nothing
                """
            )
            try connection.execute(
                """
                update blocks set described_seen = -1
                where tenant_id = \(tenant) and state = 'live' and described_seen <> -1
                    and end_time > \(range.start) and start_time < \(range.end)
                """
            )
        }
    }

    func enter(_ block: NewBlock, isDescribed: Bool, insteadOf lostKey: String?) async throws {
        let record = block.record
        guard let key = record.objectKey else { preconditionFailure("\(record) has no object") }
        try await store.write(.tenant(record.tenant)) { connection in
            func nameObject(if condition: SQLStatement) throws {
                try connection.execute(
                    """
                    update blocks set object_key = \(key), checked_at = 0, is_damaged = 0,
                        described_seen = \(isDescribed ? record.deletionsSeen : -1)
                    where tenant_id = \(record.tenant) and block_id = \(record.id) and \(condition)
                    """
                )
            }
            _ = try Store.publish(block, seen: record.deletionsSeen, connection) { _ in
                try nameObject(if: "object_key is null")
            }
            try Self.delayRetention(of: record.tenant, connection)
            if let lostKey { try nameObject(if: "object_key = \(lostKey)") }
            try Self.release(record, connection)
        }
    }

    func release(_ block: BlockRecord, for children: [BlockRecord]) async throws {
        try await store.write(.tenant(block.tenant)) { connection in
            if !children.isEmpty { try Self.delayRetention(of: block.tenant, connection) }
            for child in children {
                try Store.show(child, seen: child.deletionsSeen, of: block.tenant, connection)
                try Store.reopenDeletions(unseenBy: child, seen: child.deletionsSeen, connection)
            }
            try Self.release(block, connection)
        }
    }

    func finishRecovery(leaving unknown: UnknownObjects) async throws {
        try await store.write(.cluster) { connection in
            try connection.execute("update bucket set recovered_at = \(.nowMilliseconds)")
            try Self.note(unknown, connection)
        }
    }

    static func note(_ unknown: UnknownObjects, _ connection: Store.Connection) throws {
        try connection.execute("update bucket set unknown_count = \(unknown.count)")
        guard let times = unknown.times else {
            try connection.execute(
                "delete from data_losses where cause = \(DataLoss.Cause.objectsUnknown.rawValue)"
            )
            return
        }
        try Store.record(DataLoss(tenant: nil, range: times, cause: .objectsUnknown), connection)
    }

    /// Restarts the delay before a change of the tenant's retention takes effect.
    ///
    /// This is needed because a restored backup may have a shorter retention than the one that was set most recently.
    /// Applying that retention at once would delete samples that should be kept.
    private static func delayRetention(of tenant: TenantID, _ connection: Store.Connection) throws {
        try connection.lock("retention/\(tenant.name)")
        try connection.execute("delete from retention_policies where tenant_id = \(tenant)")
    }

    /// Adds a block's object to `released_objects` as retired, unless a row of `blocks` refers to the object.
    private static func release(_ block: BlockRecord, _ connection: Store.Connection) throws {
        let key = block.objectKey ?? ""
        try connection.execute(
            """
            insert into released_objects (object_key, tenant, start_time, end_time, state, released_at)
            select \(key), \(block.tenant), \(block.range.start), \(block.range.end), 'retired', \(.now)
            where not exists (select 1 from blocks where object_key = \(key))
            on conflict (object_key) do update set state = excluded.state, released_at = excluded.released_at
                where released_objects.state = 'uploading'
            """
        )
    }
}
