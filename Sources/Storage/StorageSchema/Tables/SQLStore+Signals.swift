/// Queries that monitor the database itself; they work without a schema.
extension SQLStore {
    /// The time by the database's clock, in milliseconds since the Unix epoch.
    package func wallClock() async throws -> Int64 {
        try await transaction(.cluster, readOnly: true) { connection in
            let times = try connection.query("select \(.nowMilliseconds)") { try $0.integer(0) }
            return times[0]
        }
    }
}
