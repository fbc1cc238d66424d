import ClusterInterface
import StorageSchema

extension PostgresStore {
    private static let week: Int64 = 604_800_000

    /// Creates the partitions of this week and the next, and removes old empty partitions and old leases.
    public func maintain() async throws {
        let now = try await write(.cluster) { connection in
            try connection.query(
                """
                select clock.now, ensure_block_pages_partition(clock.now),
                    ensure_block_pages_partition(clock.now + \(Self.week))
                from (select \(.milliseconds(of: "clock_timestamp()"))) as clock (now)
                """
            ) { try $0.integer(0) }[0]
        }
        try await removeOldLeases()
        while try await dropEmptyPartition(before: now - Self.week) {}
    }

    /// Drops one partition.
    ///
    /// If another transaction uses it, a later call will do it.
    private func dropEmptyPartition(before time: Int64) async throws -> Bool {
        do {
            return try await write(.cluster) { connection in
                try connection.run("set local lock_timeout = '200ms'")
                let names = try connection.query(
                    "select drop_empty_block_pages_partition(\(time))"
                ) { try $0.text(0) }
                return names != [""]
            }
        } catch StoreError.unavailable(let cause) where cause.contains(Self.lockNotAvailable) {
            return false
        }
    }

    /// The SQLSTATE if a lock was not available in time.
    private static let lockNotAvailable = "55P03"
}
