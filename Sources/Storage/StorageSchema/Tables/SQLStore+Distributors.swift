extension SQLStore {
    package func beat(distributor: String, timeout: Duration) async throws -> Int {
        try await write(.cluster) { connection in
            try connection.execute(
                """
                insert into distributors (name, heartbeat_at, registered_at)
                values (\(distributor), \(.now), \(.now))
                on conflict (name) do update set heartbeat_at = excluded.heartbeat_at
                """
            )
            // Delete the rows of distributors whose heartbeat has timed out. Skip any row that another heartbeat has
            // locked, because waiting for the lock could cause a deadlock.
            try connection.execute(
                """
                delete from distributors where name in (
                    select name from distributors
                    where heartbeat_at < \(.ago(timeout)) and name <> \(distributor)
                    \(.forUpdateSkipLocked)
                )
                """
            )
            let counts = try connection.query(
                """
                select count(*) from distributors
                where heartbeat_at >= \(.ago(timeout)) or name = \(distributor)
                """
            ) { try $0.count(0) }
            return counts[0]
        }
    }

    /// The number of distributors with a heartbeat within the timeout.
    package func distributorCount(timeout: Duration) async throws -> Int {
        try await read(.cluster) { connection in
            let counts = try connection.query(
                "select count(*) from distributors where heartbeat_at >= \(.ago(timeout))"
            ) { try $0.count(0) }
            return counts[0]
        }
    }

    package func forget(distributor: String) async throws {
        try await write(.cluster) { connection in
            _ = try connection.execute("delete from distributors where name = \(distributor)")
        }
    }
}
