extension SQLStore {
    /// The longest time for which a holder relies on a lease without renewing it.
    private static var longestLease: Duration { .seconds(300) }

    /// Moves heartbeats, HA elections and leases back to the present if the database's clock has been set back.
    ///
    /// A running process overwrites its own times. But a process that stopped while the clock was ahead would seem
    /// alive, and would keep its leases, until the clock reached those times again.
    package func correctFutureTimes() async throws {
        try await write(.allTenants) { connection in
            let columns: [(table: SQLStatement, name: SQLStatement)] = [
                ("ring_members", "heartbeat_at"), ("distributors", "heartbeat_at"),
                ("ha_elections", "received_at"), ("ha_elections", "elected_at"),
            ]
            // The margin leaves alone the small clock skew between a primary and the standby that has replaced it.
            let future = SQLStatement.fromNow(.seconds(10))
            for (table, name) in columns {
                try connection.execute(
                    "update \(table) set \(name) = \(.now) where \(name) > \(future)"
                )
            }
            let latest = SQLStatement.fromNow(Self.longestLease)
            try connection.execute(
                "update leases set expires_at = \(latest) where expires_at > \(latest)"
            )
        }
    }
}
