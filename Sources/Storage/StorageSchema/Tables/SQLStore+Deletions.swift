package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func order(
        _ selectors: [String],
        of tenant: TenantID,
        in range: TimeRange
    ) async throws -> SeriesDeletion {
        try await write(.tenant(tenant)) { connection in
            // The lock makes a tenant's deletion requests commit in the order of their numbers. Otherwise a block's
            // `deletions_seen` could be set to some number while a request with a lower number is still uncommitted.
            // That request would then never be applied to the block.
            try connection.lock("deletions/\(tenant.name)")
            let number = try connection.next(.deletionNumbers)
            let rows = try connection.query(
                """
                insert into deletions
                    (tenant_id, number, selectors, start_time, end_time, requested_at)
                values (\(tenant), \(number), \(.texts(selectors)), \(range.start), \(range.end),
                    \(.now))
                returning \(SeriesDeletion.columns)
                """
            ) { try SeriesDeletion($0, of: tenant) }
            return rows[0]
        }
    }

    package func deletionsInForce(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        try await latestDeletions(of: tenant, overlapping: range).filter { $0.phase != .done }
    }

    package func latestDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        try await deletions(
            of: tenant,
            """
            where tenant_id = \(tenant) and phase <> 'done'
                and end_time > \(range.start) and start_time < \(range.end)
            union all
            select \(SeriesDeletion.columns) from (select * from deletions
                where tenant_id = \(tenant) and phase = 'done' order by number desc limit 1) newest
            order by number
            """
        )
    }

    package func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        try await deletions(of: tenant, overlapping: range, after: .min, limit: .max)
    }

    package func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after number: Int64,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        try await deletions(
            of: tenant,
            """
            where tenant_id = \(tenant) and number > \(number)
                and end_time > \(range.start) and start_time < \(range.end)
            order by number limit \(limit)
            """
        )
    }

    package func deletions(of tenant: TenantID, limit: Int) async throws -> [SeriesDeletion] {
        try await deletions(
            of: tenant,
            "where tenant_id = \(tenant) order by number desc limit \(limit)"
        )
    }

    /// - Parameter condition: The SQL that follows `from deletions`.
    private func deletions(
        of tenant: TenantID,
        _ condition: SQLStatement
    ) async throws -> [SeriesDeletion] {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                "select \(SeriesDeletion.columns) from deletions \(condition)"
            ) { try SeriesDeletion($0, of: tenant) }
        }
    }

    /// Returns all unprocessed deletions and each tenant's newest processed deletion, sorted by number.
    package static func latestDeletions(_ connection: Connection) throws -> [SeriesDeletion] {
        try connection.query(
            """
            select \(SeriesDeletion.columns), tenant_id from deletions
            where phase <> 'done' or (tenant_id, number) in (select tenant_id, max(number)
                from deletions where phase = 'done' group by tenant_id)
            order by number
            """
        ) { try SeriesDeletion($0, of: try $0.tenant(8)) }
    }

    /// - Parameter condition: The SQL that follows `where`.
    static func recoveredDeletions(
        _ condition: SQLStatement,
        _ connection: Connection
    ) throws -> [SeriesDeletion] {
        try connection.query(
            """
            select tenant_id, selectors, start_time, end_time, requested_at, is_undone from recovered_deletions
            where \(condition)
            """
        ) { row in
            SeriesDeletion(
                tenant: try row.tenant(0),
                number: 0,
                selectors: try row.texts(1),
                range: try row.range(2, 3),
                phase: try row.integer(5) == 1 ? .ordered : .done,
                requestedAt: try row.integer(4)
            )
        }
    }

    package func tenantsWithDeletions() async throws -> [TenantID] {
        try await read(.allTenants) { connection in
            try connection.query(
                "select distinct tenant_id from deletions where phase <> 'done' order by tenant_id"
            ) { try $0.tenant(0) }
        }
    }

    @discardableResult
    package func advance(
        _ deletion: SeriesDeletion,
        to phase: SeriesDeletion.Phase
    ) async throws -> Bool {
        let earlier = SeriesDeletion.Phase.allCases.prefix { $0 != phase }
        guard !earlier.isEmpty else { return false }
        return try await write(.tenant(deletion.tenant)) { connection in
            // Lock the request's row, to wait for any transaction that is publishing a block to which this deletion has
            // not been applied. The update below then sees that block.
            try connection.execute(
                """
                select number from deletions
                where tenant_id = \(deletion.tenant) and number = \(deletion.number) \(.forUpdate)
                """
            )
            let finishedAt: SQLStatement = phase == .done ? .now : "null"
            let condition: SQLStatement =
                phase != .done
                ? ""
                : """
                and not exists (select 1 from blocks
                    where blocks.tenant_id = \(deletion.tenant) and state = 'live'
                        and deletions_seen < number and blocks.end_time > deletions.start_time
                        and blocks.start_time < deletions.end_time)
                """
            let moved = try connection.execute(
                """
                update deletions set phase = \(phase.rawValue), finished_at = \(finishedAt)
                where tenant_id = \(deletion.tenant) and number = \(deletion.number)
                    and phase in (\(.list(earlier.map { "\($0.rawValue)" }))) \(condition)
                """
            )
            return moved == 1
        }
    }

    package func rewrite(
        _ parent: BlockRecord,
        as children: [BlockRecord],
        seen: Int64,
        removed: [Int64: Int],
        under lease: Lease,
        grace: Duration
    ) async throws {
        let tenant = lease.tenant
        try await write(.tenant(tenant)) { connection in
            try Self.require(lease, connection)
            if children.contains(where: { $0.id == parent.id }) {
                try Self.requireLive(parent, of: tenant, connection)
            } else {
                try Self.retire([parent], of: tenant, grace, connection)
            }
            for child in children { try Self.show(child, seen: seen, of: tenant, connection) }
            for (number, count) in removed.sorted(by: { $0.key < $1.key }) {
                try connection.execute(
                    """
                    update deletions set removed_samples = removed_samples + \(count)
                    where tenant_id = \(tenant) and number = \(number)
                    """
                )
            }
        }
    }

    /// Throws if another worker has replaced the block; otherwise locks its row until the transaction ends.
    private static func requireLive(
        _ block: BlockRecord,
        of tenant: TenantID,
        _ connection: Connection
    ) throws {
        let live = try connection.query(
            """
            select 1 from blocks
            where tenant_id = \(tenant) and block_id = \(block.id) and state = 'live' \(.forUpdate)
            """
        ) { _ in true }
        guard !live.isEmpty else { throw StoreError.notLive(block.id) }
    }

    package func rowCounts(of tenant: TenantID) async throws -> [String: Int] {
        try await read(.tenant(tenant)) { connection in
            var counts: [String: Int] = [:]
            for table in Self.tenantTables {
                let name = SQLStatement(stringLiteral: table)
                counts[table] = try connection.query(
                    "select count(*) from \(name) where tenant_id = \(tenant)"
                ) { try $0.count(0) }.first
            }
            return counts
        }
    }
}

extension SeriesDeletion {
    static let columns: SQLStatement = """
        number, start_time, end_time, phase, \(.milliseconds(of: "requested_at")),
        \(.milliseconds(of: "finished_at")), removed_samples, selectors
        """

    init(_ row: any SQLRow, of tenant: TenantID) throws {
        let name = try row.text(3)
        guard let phase = Phase(rawValue: name) else {
            throw StoreError.corrupt("a deletion has the unknown phase \"\(name)\"")
        }
        self.init(
            tenant: tenant,
            number: try row.integer(0),
            selectors: try row.texts(7),
            range: try row.range(1, 2),
            phase: phase,
            requestedAt: try row.integer(4),
            finishedAt: try row.optionalInteger(5),
            removedSamples: try row.count(6)
        )
    }
}
