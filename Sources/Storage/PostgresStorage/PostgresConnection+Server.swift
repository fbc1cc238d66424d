import ClusterInterface
internal import StorageSchema

/// Queries about the server of a connection.
extension PostgresConnection {
    /// Selects the server's term (see ``StoreHistory``), and whether the server is read-only.
    ///
    /// Every transaction runs this query, because behind a pooler each transaction may reach a different server.
    private static let termQuery = """
        select \(SQLDialect.postgresTerm),
            pg_is_in_recovery() or current_setting('default_transaction_read_only') = 'on'
        """

    /// Runs statements, and reads the term of the server in the same round trip.
    ///
    /// - Parameter script: The statements to run, each ending with a semicolon; it may be empty.
    /// - Throws: If a statement fails, or if the server is read-only and the URL does not allow a standby. Such a
    ///   server is not used even for reads, because another server may have replaced it.
    func readTerm(after script: String, within limit: Duration) throws(StoreError) -> String {
        let row = try firstRow(of: script + Self.termQuery, within: limit)
        guard row.count == 2 else { throw .corrupt("the server has not told its term") }
        guard row[1] != "t" || address.allowsStandby else {
            throw .refused("\(address.name) is closed for writes")
        }
        term = row[0]
        return term
    }

    /// - Returns: nil if the server does not report its position, as with some PostgreSQL-compatible services.
    func readPosition(within limit: Duration) throws(StoreError) -> ServerPosition? {
        // Take the timeline from the WAL file name, because the control file shows a new timeline only after the first
        // checkpoint.
        let row = try firstRowIfAllowed(
            of: """
                select concat(system_identifier, '/',
                        (select oid from pg_database where datname = current_database())),
                    left(pg_walfile_name(pg_current_wal_lsn()), 8),
                    has_table_privilege(to_regclass('store_terms'), 'select')
                from pg_control_system()
                """,
            within: limit
        )
        guard row.count == 3, let timeline = Int64(row[1], radix: 16) else { return nil }
        let restores =
            row[2] == "t"
            ? try firstRow(of: "select max(restored_at) from store_terms", within: limit) : []
        return ServerPosition(
            origin: row[0],
            restoredAt: restores.first.flatMap { Int64($0) } ?? 0,
            timeline: timeline
        )
    }

    /// - Returns: The columns of the first row; empty if the server refuses the statement.
    private func firstRowIfAllowed(
        of script: String,
        within limit: Duration
    ) throws(StoreError) -> [String] {
        do {
            return try firstRow(of: script, within: limit)
        } catch {
            guard error.refusal != nil else { throw error }
            return []
        }
    }
}
