package import MetricsModel

extension SQLStore {
    /// The range and size of each live block of a tenant, and when it was stored by the clock of the database, in milliseconds.
    package func blockTimes(
        of tenant: TenantID
    ) async throws -> [(range: TimeRange, sampleCount: Int, storedAt: Int64)] {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select start_time, end_time, sample_count, \(.milliseconds(of: "created_at")) from blocks
                where tenant_id = \(tenant) and state = 'live'
                """
            ) {
                (
                    TimeRange(start: try $0.integer(0), end: try $0.integer(1)), try $0.count(2),
                    try $0.integer(3)
                )
            }
        }
    }
}
