package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func ruleGroups(
        changedAfter version: Int64,
        limit: Int
    ) async throws -> [RuleGroupRow] {
        try await read(.allTenants) { connection in
            try connection.query(
                """
                select \(RuleGroupRow.columns) from rule_groups
                where version > \(version) and \(RuleGroupRow.isNewest)
                order by version limit \(limit)
                """,
                RuleGroupRow.init
            )
        }
    }

    package func ruleGroups(of tenant: TenantID) async throws -> [RuleGroupRow] {
        try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select \(RuleGroupRow.columns) from rule_groups
                where tenant_id = \(tenant) and document <> '' and \(RuleGroupRow.isNewest)
                order by namespace, name
                """,
                RuleGroupRow.init
            )
        }
    }

    package func ruleGroupHistory(
        _ group: RuleGroupKey,
        limit: Int
    ) async throws -> [RuleGroupRow] {
        try await ruleGroupHistory(group, through: .max, limit: limit, totalSize: .max)
    }

    package func ruleGroupHistory(
        _ group: RuleGroupKey,
        through version: Int64,
        limit: Int,
        totalSize: Int
    ) async throws -> [RuleGroupRow] {
        let size = SQLStatement.size(ofText: "document")
        let isOfGroup: SQLStatement =
            "tenant_id = \(group.tenant) and namespace = \(group.namespace) and name = \(group.name)"
        return try await read(.tenant(group.tenant)) { connection in
            try connection.query(
                """
                select \(RuleGroupRow.columns) from rule_groups
                where \(isOfGroup) and version in (select version from (
                    select version, sum(size) over (order by version desc) - size as newer from (
                        select version, \(size) as size from rule_groups
                        where \(isOfGroup) and version <= \(version)
                        order by version desc limit \(limit)) newest
                    ) sized where newer < \(totalSize))
                order by version desc
                """,
                RuleGroupRow.init
            )
        }
    }

    @discardableResult
    package func writeRuleGroups(
        _ documents: [RuleGroupKey: String],
        of tenant: TenantID,
        author: String,
        maximumCount: Int
    ) async throws -> Int {
        try await write(.tenant(tenant)) { connection in
            // The lock makes the changes of all tenants commit in the order of their versions. Otherwise a process that
            // has already read one version could miss a change with a lower version that commits later.
            try connection.lock("rule_groups")
            let before = try Self.ruleGroupCount(of: tenant, connection)
            for (group, document) in documents.sorted(by: { $0.key.order < $1.key.order }) {
                let version = try connection.next(.ruleGroupVersions)
                _ = try connection.execute(
                    """
                    insert into rule_groups
                        (tenant_id, namespace, name, version, document, author, changed_at)
                    values (\(tenant), \(group.namespace), \(group.name), \(version), \(document),
                        \(author), \(.now))
                    """
                )
            }
            let after = try Self.ruleGroupCount(of: tenant, connection)
            guard maximumCount == 0 || after <= maximumCount || after <= before else {
                throw RuleGroupLimitReached(limit: maximumCount, count: after)
            }
            return after
        }
    }

    private static func ruleGroupCount(of tenant: TenantID, _ connection: Connection) throws -> Int
    {
        try connection.query(
            """
            select count(*) from rule_groups
            where tenant_id = \(tenant) and document <> '' and \(RuleGroupRow.isNewest)
            """
        ) { Int(try $0.integer(0)) }.first ?? 0
    }

    package func ruleStates(of tenant: TenantID?) async throws -> [RuleStateRow] {
        let condition: SQLStatement = tenant.map { "where tenant_id = \($0)" } ?? ""
        return try await ruleStates(in: tenant.map(RowScope.tenant) ?? .allTenants, condition)
    }

    package func ruleStates(totalSize: Int) async throws -> [RuleStateRow] {
        let size = SQLStatement.size(ofText: "document")
        return try await ruleStates(
            in: .allTenants,
            """
            where (tenant_id, namespace, name) in (select tenant_id, namespace, name from (
                select tenant_id, namespace, name,
                    sum(\(size)) over (order by \(size) rows unbounded preceding) as total
                from rule_states) sized where total <= \(totalSize))
            """
        )
    }

    private func ruleStates(
        in scope: RowScope,
        _ condition: SQLStatement
    ) async throws -> [RuleStateRow] {
        try await read(scope) { connection in
            try connection.query(
                """
                select tenant_id, namespace, name, evaluated_at, document from rule_states
                \(condition)
                """
            ) { row in
                RuleStateRow(
                    key: try RuleGroupKey(row),
                    evaluatedAt: try row.integer(3),
                    document: try row.text(4)
                )
            }
        }
    }

    package func write(_ state: RuleStateRow, under lease: Lease?) async throws {
        try await write(Self.scope(of: state.key, lease)) { connection in
            if let lease { try Self.require(lease, connection) }
            _ = try connection.execute(
                """
                insert into rule_states (tenant_id, namespace, name, evaluated_at, document)
                values (\(state.key.tenant), \(state.key.namespace), \(state.key.name),
                    \(state.evaluatedAt), \(state.document))
                on conflict (tenant_id, namespace, name) do update
                set evaluated_at = excluded.evaluated_at, document = excluded.document
                """
            )
        }
    }

    package func removeRuleState(of group: RuleGroupKey, under lease: Lease?) async throws {
        try await write(Self.scope(of: group, lease)) { connection in
            if let lease { try Self.require(lease, connection) }
            _ = try connection.execute(
                """
                delete from rule_states
                where tenant_id = \(group.tenant) and namespace = \(group.namespace)
                    and name = \(group.name)
                """
            )
        }
    }

    /// The row scope for changing the state of a rule group.
    ///
    /// If there is a lease, the scope covers all tenants, because the lease's row may belong to another tenant.
    private static func scope(of group: RuleGroupKey, _ lease: Lease?) -> RowScope {
        lease == nil ? .tenant(group.tenant) : .allTenants
    }

    package func renewRuleLeases(_ leases: [Lease], lasting: Duration) async throws -> [Lease] {
        let tenant = RuleLeases.tenant
        let epochs = SQLStatement.list(leases.map { lease in "\(lease.epoch)" })
        return try await write(.tenant(tenant)) { connection in
            if !leases.isEmpty {
                _ = try connection.execute(
                    """
                    update leases set expires_at = \(.fromNow(lasting))
                    where tenant_id = \(tenant) and epoch in (\(epochs))
                    """
                )
            }
            return try connection.query(
                """
                select name, epoch from leases
                where tenant_id = \(tenant) and name like \(RuleLeases.prefix + "%")
                    and expires_at >= \(.now)
                order by name
                """
            ) { row in
                Lease(tenant: tenant, name: try row.text(0), epoch: try row.integer(1))
            }
        }
    }
}

extension RuleGroupKey {
    /// Reads the tenant, namespace and group name from the first three columns of a row.
    fileprivate init(_ row: any SQLRow) throws {
        self.init(tenant: try row.tenant(0), namespace: try row.text(1), name: try row.text(2))
    }

    fileprivate var order: (ByteString, ByteString) { (ByteString(namespace), ByteString(name)) }
}

extension RuleGroupRow {
    fileprivate static let columns: SQLStatement = """
        tenant_id, namespace, name, version, document, author, \(.milliseconds(of: "changed_at"))
        """

    /// The SQL condition that a row is the newest version of its group.
    fileprivate static let isNewest: SQLStatement = """
        not exists (select 1 from rule_groups later where later.tenant_id = rule_groups.tenant_id
            and later.namespace = rule_groups.namespace and later.name = rule_groups.name
            and later.version > rule_groups.version)
        """

    fileprivate init(_ row: any SQLRow) throws {
        self.init(
            key: try RuleGroupKey(row),
            version: try row.integer(3),
            document: try row.text(4),
            author: try row.text(5),
            changedAt: try row.integer(6)
        )
    }
}
