package import MetricsModel

extension SQLStore {
    /// The latest creation time, in milliseconds, of the live blocks that start before `time`; nil if there are none.
    package func lastBlockTime(
        of tenant: TenantID,
        startingBefore time: Int64
    ) async throws -> Int64? {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(.milliseconds(of: "created_at")) from blocks
                where tenant_id = \(tenant) and state = 'live' and start_time < \(time)
                order by created_at desc limit 1
                """
            ) { try $0.integer(0) }.first
        }
    }
}
