package import ClusterInterface
internal import MetricsModel

/// Detects lost catalog rows by comparing the catalog with `catalog_totals`, a table that triggers maintain.
extension SQLStore {
    private typealias Difference = (tenant: TenantID, day: Int64, missing: Int64)

    /// The ratio of the pause after a check to the duration of that check.
    ///
    /// The ratio is large so that checks add little load to the database.
    private static var checkPause: Int64 { 1000 }
    /// The longest pause after a check, in milliseconds.
    private static var longestPause: Int64 { 86_400_000 }
    /// The maximum number of per-tenant losses to record; above it, a single loss is recorded for all tenants.
    private static var maximumLosses: Int { 100 }

    /// Compares the catalog with its totals, records a loss for each tenant that lacks rows, and corrects the totals.
    ///
    /// - Parameter onlyIfDue: Whether to skip the check if any process has run it recently in the current database term
    ///   (see ``StoreHistory``).
    /// - Returns: The losses that this call has found.
    @discardableResult
    package func checkCatalog(onlyIfDue: Bool) async throws -> [DataLoss] {
        let found = try await read(.allTenants) {
            [self] connection -> (began: Int64, isEqual: Bool)? in
            let term = try identity(connection).term
            let rows = try connection.query(
                "select \(.nowMilliseconds), catalog_due_at, catalog_term from cluster"
            ) { (now: try $0.integer(0), dueAt: try $0.integer(1), term: try $0.text(2)) }
            guard let row = rows.first else { return nil }
            // If `dueAt` is more than `longestPause` in the future, the clock has been set back, so treat the check as
            // due.
            let isDue = row.dueAt <= row.now || row.dueAt - row.now > Self.longestPause
            guard isDue || !onlyIfDue || row.term != term else { return nil }
            return (row.now, try Self.differences(connection).isEmpty)
        }
        guard let found else { return [] }
        return try await write(.allTenants) { [self] connection in
            let losses = found.isEqual ? [] : try Self.correctTotals(connection)
            let now = try connection.query("select \(.nowMilliseconds)") { try $0.integer(0) }[0]
            try connection.execute(
                """
                update cluster set catalog_term = \(try identity(connection).term),
                    catalog_due_at = \(now + min(Self.longestPause, (now - found.began) * Self.checkPause))
                """
            )
            return losses
        }
    }

    private static func correctTotals(_ connection: Connection) throws -> [DataLoss] {
        try connection.lock("catalog totals")
        var losses: [DataLoss] = []
        for (tenant, day, missing) in try differences(connection) {
            try connection.execute(
                """
                insert into catalog_totals (tenant, day, block_count) values (\(tenant), \(day), \(-missing))
                on conflict (tenant, day) do update set block_count = catalog_totals.block_count - \(missing)
                """
            )
            guard missing > 0 else { continue }
            var range = TimeRange(truncatedDay: day)
            if losses.last?.tenant == tenant { range = range.union(losses.removeLast().range) }
            losses.append(DataLoss(tenant: tenant, range: range, cause: .catalogIncomplete))
        }
        try connection.execute("delete from catalog_totals where block_count <= 0")
        if losses.count > maximumLosses {
            let range = losses.reduce(losses[0].range) { $0.union($1.range) }
            losses = [DataLoss(tenant: nil, range: range, cause: .catalogIncomplete)]
        }
        for loss in losses { try record(loss, isNew: true, connection) }
        return losses
    }

    /// The differences between `catalog_totals` and the rows of `blocks`, by tenant and day.
    ///
    /// A single statement reads both tables, so that it sees them in the same snapshot.
    private static func differences(_ connection: Connection) throws -> [Difference] {
        try connection.query(
            """
            select tenant, day, cast(sum(block_count) as bigint) from (
                select tenant, day, block_count from catalog_totals
                union all
                select tenant_id, start_time / 86400000, -count(*) from blocks group by 1, 2
            ) counts group by tenant, day having sum(block_count) <> 0 order by tenant, day
            """
        ) { (try $0.tenant(0), try $0.integer(1), try $0.integer(2)) }
    }
}
