internal import ClusterInterface
internal import Synchronization

extension SQLDialect {
    /// The SQL expression for the term of a PostgreSQL server (see ``StoreHistory``).
    ///
    /// The term consists of the server's start time and the file path of `store_terms`. The start time changes when the
    /// server restarts, a standby is promoted or a base backup is restored. The file path changes when a dump is
    /// restored or the database is copied. Neither value needs a disk read.
    package static let postgresTerm = """
        concat((extract(epoch from pg_postmaster_start_time()) * 1000000)::bigint, '/',
            pg_relation_filepath(to_regclass('store_terms')))
        """
}

extension SQLStore {
    func identity(_ connection: Connection) throws -> DatabaseIdentity {
        if let file = memory.fileIdentity.withLock({ $0 }) { return file }
        // Some PostgreSQL-compatible services do not expose the system identifier.
        let isTold = try connection.query(
            "select 1 where has_function_privilege(to_regproc('pg_control_system'), 'execute')"
        ) { _ in true }
        let system: SQLStatement =
            isTold.isEmpty ? "''" : "(select system_identifier from pg_control_system())"
        return try connection.query(
            """
            select concat(\(system), '/', oid), \(SQLStatement(stringLiteral: SQLDialect.postgresTerm))
            from pg_database where datname = current_database()
            """
        ) { DatabaseIdentity(origin: try $0.text(0), term: try $0.text(1)) }[0]
    }
}
