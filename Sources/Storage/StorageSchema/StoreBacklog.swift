package import ClusterInterface
package import MetricsModel

/// The overdue work in a store, which a running compactor would have finished long ago.
package struct StoreBacklog: Sendable, Equatable {
    /// A deletion request that is still not processed.
    package struct Deletion: Sendable, Equatable {
        package var tenant: TenantID
        package var number: Int64
        package var phase: SeriesDeletion.Phase
        /// Milliseconds since the request.
        package var age: Int64

        package init(tenant: TenantID, number: Int64, phase: SeriesDeletion.Phase, age: Int64) {
            self.tenant = tenant
            self.number = number
            self.phase = phase
            self.age = age
        }
    }

    /// The number of days with unmerged blocks, counted separately for each tenant.
    package var unmergedDays = 0
    /// The earliest day with unmerged blocks, in days since 1970-01-01; nil if there is none.
    package var firstUnmergedDay: Int64?
    /// The number of replaced and expired blocks that are still stored.
    package var unremovedBlocks = 0
    /// The overdue deletion requests, oldest first.
    package var deletions: [Deletion] = []
    /// The processes that are compacting at the moment.
    package var compactors: [String] = []

    package init() {}
}

extension SQLStore {
    /// The age at which an unmerged block is overdue.
    ///
    /// The blocks of a day are normally merged about an hour after that day ends.
    private static var mergePatience: Duration { .seconds(30 * 3600) }
    private static var removalPatience: Duration { .seconds(6 * 3600) }
    private static var deletionPatience: Duration { .seconds(3600) }
    private static var maximumDeletions: Int { 100 }

    package func backlog() async throws -> StoreBacklog {
        try await read(.allTenants) { connection in
            var backlog = StoreBacklog()
            // Skip days that already have a merged block. Any unmerged blocks of such a day hold late samples, and it
            // is normal for those blocks to wait longer for a merge.
            try connection.query(
                """
                select count(*), min(day) from (
                    select distinct tenant_id, start_time / 86400000 as day from blocks fresh
                    where state = 'live' and level < 2 and created_at < \(.ago(Self.mergePatience))
                        and not exists (select 1 from blocks merged
                            where merged.tenant_id = fresh.tenant_id and merged.state = 'live'
                                and merged.level >= 2
                                and merged.start_time / 86400000 = fresh.start_time / 86400000)
                ) days
                """
            ) { row in
                backlog.unmergedDays = try row.count(0)
                backlog.firstUnmergedDay = try row.optionalInteger(1)
            }
            try connection.query(
                """
                select count(*) from blocks
                where state = 'retired' and remove_after < \(.ago(Self.removalPatience))
                """
            ) { backlog.unremovedBlocks = try $0.count(0) }
            backlog.deletions = try connection.query(
                """
                select tenant_id, number, phase, \(.age(of: "requested_at")) from deletions
                where phase <> 'done' and requested_at < \(.ago(Self.deletionPatience))
                order by requested_at limit \(Self.maximumDeletions)
                """
            ) { row in
                StoreBacklog.Deletion(
                    tenant: try row.tenant(0),
                    number: try row.integer(1),
                    phase: SeriesDeletion.Phase(rawValue: try row.text(2)) ?? .ordered,
                    age: try row.age(3)
                )
            }
            backlog.compactors = try connection.query(
                """
                select distinct holder from leases
                where expires_at > \(.now) and (name like 'compaction/%' or name like 'move/%'
                    or name in ('deletions', 'retention'))
                order by holder
                """
            ) { try $0.text(0) }
            return backlog
        }
    }
}
