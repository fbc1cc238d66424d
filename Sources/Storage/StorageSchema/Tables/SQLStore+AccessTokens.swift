package import ClusterInterface
import MetricsModel

extension SQLStore {
    package func accessTokens(changedSince version: Int64?) async throws -> AccessTokenList? {
        try await read(.cluster) { connection in
            // Read the version before the tokens. If the tokens change between the two statements, the next call then
            // reads them again instead of missing the change.
            let current = try connection.query("select version from access_token_changes") {
                try $0.integer(0)
            }
            guard let current = current.first else {
                throw StoreError.corrupt("access_token_changes has no row")
            }
            guard current != version else { return nil }
            let tokens = try connection.query(
                "select \(AccessTokenRow.columns) from access_tokens order by created_at, id",
                AccessTokenRow.init
            )
            return AccessTokenList(version: current, tokens: tokens)
        }
    }

    package func create(_ token: AccessTokenDefinition, lifetime: Duration?) async throws {
        let expiresAt: SQLStatement = lifetime.map { SQLStatement.fromNow($0) } ?? "null"
        let isForAll: Int64 = token.tenants == nil ? 1 : 0
        try await write(.cluster) { connection in
            try Self.noteChange(connection)
            try connection.execute(
                """
                insert into access_tokens (id, hash, all_tenants, tenants, scopes, selector,
                    comment, created_at, expires_at)
                values (\(token.id), \(token.hash), \(isForAll),
                    \(.texts(token.tenants?.map(\.name) ?? [])), \(.texts(token.scopes)),
                    \(token.selector), \(token.comment), \(.now), \(expiresAt))
                """
            )
        }
    }

    package func revokeAccessToken(_ id: String) async throws -> Bool {
        try await write(.cluster) { connection in
            try Self.noteChange(connection)
            return try connection.execute("delete from access_tokens where id = \(id)") > 0
        }
    }

    package func noteUses(ofAccessTokens uses: [String: Duration]) async throws {
        try await write(.cluster) { connection in
            // Update in sorted order, so that processes that update the same tokens cannot deadlock.
            for (id, age) in uses.sorted(by: { $0.key < $1.key }) {
                try connection.execute(
                    """
                    update access_tokens set last_used_at = \(.ago(age)) where id = \(id)
                        and (last_used_at is null or last_used_at < \(.ago(age)))
                    """
                )
            }
        }
    }

    /// Increments the version of the access tokens.
    ///
    /// The row stays locked until the transaction ends, so versions ascend in the order of the commits.
    private static func noteChange(_ connection: Connection) throws {
        try connection.execute("update access_token_changes set version = version + 1")
    }
}

extension AccessTokenRow {
    fileprivate static let columns: SQLStatement = """
        id, hash, all_tenants, tenants, scopes, selector, comment,
        \(.milliseconds(of: "created_at")), \(.milliseconds(of: "expires_at")),
        \(.milliseconds(of: "last_used_at"))
        """

    fileprivate init(_ row: any SQLRow) throws {
        let isForAll = try row.integer(2) == 1
        let tenants = try row.texts(3).map { name in
            guard let tenant = try? TenantID(name) else {
                throw StoreError.corrupt("\"\(name)\" is not a valid tenant")
            }
            return tenant
        }
        self.init(
            definition: AccessTokenDefinition(
                id: try row.text(0),
                hash: try row.text(1),
                tenants: isForAll ? nil : tenants,
                scopes: try row.texts(4),
                selector: try row.text(5),
                comment: try row.text(6)
            ),
            createdAt: try row.integer(7),
            expiresAt: try row.optionalInteger(8),
            lastUsedAt: try row.optionalInteger(9)
        )
    }
}
