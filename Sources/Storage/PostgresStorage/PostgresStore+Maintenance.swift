import ClusterInterface
import StorageSchema

extension PostgresStore {
    private static let week: Int64 = 604_800_000

    /// Creates the partitions for this week and the next, and reclaims unused space.
    ///
    /// It corrects times that are in the future, removes old leases, drops old partitions that are empty, and shrinks
    /// sparse partitions.
    package func maintain() async throws {
        let now = try await write(.cluster) { connection in
            try connection.query(
                """
                select clock.now, ensure_block_pages_partition(clock.now),
                    ensure_block_pages_partition(clock.now + \(Self.week))
                from (select \(.milliseconds(of: "clock_timestamp()"))) as clock (now)
                """
            ) { try $0.integer(0) }[0]
        }
        try await correctFutureTimes()
        try await removeOldLeases()
        // A partition that another transaction is using is left for a later call to drop.
        while try await step(
            "select (drop_empty_block_pages_partition(\(now - Self.week)) <> '')::integer"
        ) == true {}
        try await shrinkPartitions()
    }

    /// Shrinks sparse partitions by copying them, if the tables use more than 1.4 times the size of their blocks.
    ///
    /// The call stops after `shrinkingTime`, so that a large copy does not delay merges. A later call continues the
    /// work.
    private func shrinkPartitions() async throws {
        let end = ContinuousClock.now + Self.shrinkingTime
        var lockAttempts = 0
        guard let space = try await space() else { return }
        guard space.tableSize > space.blockSize + space.blockSize * 2 / 5 else {
            _ = try await step(
                "select shrink_block_pages(true)::integer where to_regclass('block_pages_copy') is not null"
            )
            return
        }
        while .now < end, lockAttempts < Self.maximumLockAttempts {
            do {
                let isUnfinished = try await step("select shrink_block_pages(false)::integer")
                if isUnfinished == false { return }
                guard isUnfinished == nil else { continue }
            } catch StoreError.unavailable(let cause) where cause.contains(Self.diskFull) {
                _ = try await step("select shrink_block_pages(true)::integer")
                throw StoreError.unavailable(cause)
            }
            lockAttempts += 1
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    /// Runs a statement that may briefly lock out all readers.
    ///
    /// A lock timeout keeps the statement from waiting behind a long read.
    ///
    /// - Returns: Whether the statement returned 1; nil if the lock timed out.
    private func step(_ statement: SQLStatement) async throws -> Bool? {
        do {
            return try await write(.cluster) { connection in
                try connection.run("set local lock_timeout = '200ms'")
                return try connection.query(statement) { try $0.integer(0) } == [1]
            }
        } catch StoreError.unavailable(let cause) where cause.contains(Self.lockNotAvailable) {
            return nil
        }
    }

    private static let shrinkingTime = Duration.seconds(120)
    private static let maximumLockAttempts = 4
    /// The SQLSTATE if the server has no space left.
    private static let diskFull = "53100"
    /// The SQLSTATE if a lock was not available in time.
    private static let lockNotAvailable = "55P03"
}
