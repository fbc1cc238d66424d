internal import ClusterInterface
internal import MetricsModel

/// Detects the loss of imported blocks.
///
/// An ingester can store a lost flushed block again, but it has no copy of an imported block.
extension SQLStore {
    /// Records the time at which this transaction stores an imported block.
    ///
    /// Within one database term (see ``StoreHistory``), each call records a later time than the previous call.
    func noteImport(_ connection: Connection) throws {
        let now = try connection.query("select \(.nowMilliseconds)") { try $0.integer(0) }[0]
        try connection.execute(
            """
            insert into imports (term, first_at, last_at) values (\(try identity(connection).term), \(now), \(now))
            on conflict (term) do update set last_at = \(.greatest)(imports.last_at + 1, excluded.last_at)
            """
        )
    }

    /// Returns the time of the latest import, and records a data loss if the database has lost an import that was seen
    /// earlier.
    ///
    /// - Parameter known: The import time that an earlier call returned; 0 means that there was no import.
    package func checkImports(known: Int64) async throws -> Int64 {
        let (latest, hasKnown) = try await read(.cluster) { connection in
            try connection.query(
                """
                select coalesce(max(last_at), 0), count(case when \(known) between first_at and last_at then 1 end)
                from imports
                """
            ) { (try $0.integer(0), try $0.integer(1) > 0) }[0]
        }
        guard known > 0, !hasKnown else { return latest }
        try await write(.cluster) { connection in
            // Insert a marker row, which keeps other processes from recording the same loss again.
            let added = try connection.query(
                """
                insert into imports (term, first_at, last_at) values (\("lost \(known)"), \(known), \(known))
                on conflict (term) do nothing returning \(.nowMilliseconds)
                """
            ) { try $0.integer(0) }
            guard let now = added.first else { return }
            let loss = DataLoss(
                tenant: nil,
                range: TimeRange(start: 0, end: now),
                cause: .importLost
            )
            try Self.record(loss, isNew: true, connection)
        }
        return max(latest, known)
    }
}
