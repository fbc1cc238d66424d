internal import ClusterInterface
internal import Synchronization

extension SQLDialect {
    /// The term of a PostgreSQL server, as an expression.
    ///
    /// A restart, a promoted standby and a base backup have another start time; a restored dump or a copy has the table
    /// in another file. Neither value needs a disk read.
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
