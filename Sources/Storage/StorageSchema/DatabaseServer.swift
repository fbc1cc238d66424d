/// Facts about a PostgreSQL server, and about the privileges of the database role that this process uses.
package struct DatabaseServer: Sendable, Equatable {
    package var role: String
    /// Whether row-level security does not apply to the role, as for a superuser.
    package var bypassesRowSecurity: Bool
    /// Whether the role owns the tables and may create others, which migrations need.
    package var canMigrate: Bool
    /// Whether the owner of the tables may create the weekly partitions of `block_pages`.
    package var canCreatePartitions: Bool
    /// The tables that the role has no permission to read, such as new tables after an upgrade.
    package var forbiddenTables: [String]
    /// The number of open sessions of all clients, in all databases of the server.
    package var connectionCount: Int
    /// The maximum number of sessions that the server allows for roles that are not superusers.
    package var connectionLimit: Int

    package init(
        role: String,
        bypassesRowSecurity: Bool = false,
        canMigrate: Bool = true,
        canCreatePartitions: Bool = true,
        forbiddenTables: [String] = [],
        connectionCount: Int,
        connectionLimit: Int
    ) {
        self.role = role
        self.bypassesRowSecurity = bypassesRowSecurity
        self.canMigrate = canMigrate
        self.canCreatePartitions = canCreatePartitions
        self.forbiddenTables = forbiddenTables
        self.connectionCount = connectionCount
        self.connectionLimit = connectionLimit
    }
}

extension SQLStore {
    /// Describes the database server, regardless of the schema's version; nil for SQLite, which has no server.
    package func server() async throws -> DatabaseServer? {
        try await transaction(.cluster, readOnly: true) { connection in
            guard connection.dialect == .postgres else { return nil }
            return try connection.query(
                """
                select rolname, (rolsuper or rolbypassrls)::integer,
                    (coalesce(has_schema_privilege(current_schema(), 'create'), false)
                        and coalesce((select pg_has_role(relowner, 'usage') from pg_class
                            where oid = to_regclass('schema_migrations')), true))::integer,
                    coalesce((select has_schema_privilege(proowner, pronamespace, 'create')
                        from pg_proc where oid = to_regproc('ensure_block_pages_partition')),
                        true)::integer,
                    array(select pg_class.relname::text from pg_class
                        join pg_class known on known.oid = to_regclass('schema_migrations')
                            and known.relowner = pg_class.relowner
                            and known.relnamespace = pg_class.relnamespace
                        where pg_class.relkind in ('r', 'p') and not pg_class.relispartition
                            and not has_table_privilege(pg_class.oid, 'select')
                        order by 1),
                    (select count(*) from pg_stat_activity where backend_type = 'client backend'),
                    current_setting('max_connections')::integer
                        - current_setting('superuser_reserved_connections')::integer
                from pg_roles where rolname = current_user
                """
            ) { row in
                DatabaseServer(
                    role: try row.text(0),
                    bypassesRowSecurity: try row.integer(1) == 1,
                    canMigrate: try row.integer(2) == 1,
                    canCreatePartitions: try row.integer(3) == 1,
                    forbiddenTables: try row.texts(4),
                    connectionCount: try row.count(5),
                    connectionLimit: try row.count(6)
                )
            }.first
        }
    }
}
