package import ClusterInterface

extension SQLStore {
    package func haElections(changedWithin span: Duration?) async throws -> [HAElectionRow] {
        try await read(.allTenants) { connection in
            let condition: SQLStatement = span.map { "where changed_at >= \(.ago($0))" } ?? ""
            return try connection.query(
                """
                select \(HAElectionRow.columns) from ha_elections \(condition)
                order by tenant_id, cluster
                """,
                HAElectionRow.init
            )
        }
    }

    package func compareAndSet(_ change: HAElectionChange) async throws -> HAElectionAnswer {
        try await write(.tenant(change.tenant)) { connection in
            if let row = try Self.write(change, connection) {
                return HAElectionAnswer(isWritten: true, row: row)
            }
            let rows = try connection.query(
                """
                select \(HAElectionRow.columns) from ha_elections
                where tenant_id = \(change.tenant) and cluster = \(change.cluster)
                """,
                HAElectionRow.init
            )
            return HAElectionAnswer(isWritten: false, row: rows.first)
        }
    }

    package func removeHAElections(silentFor time: Duration) async throws -> Int {
        try await write(.allTenants) { connection in
            try connection.execute("delete from ha_elections where received_at < \(.ago(time))")
        }
    }

    /// - Returns: The written row; nil if the stored row does not have the expected version.
    private static func write(
        _ change: HAElectionChange,
        _ connection: Connection
    ) throws -> HAElectionRow? {
        let version = try connection.next(.electionVersions)
        let receivedAt = SQLStatement.ago(milliseconds: change.receivedAge)
        guard let expected = change.expectedVersion else {
            return try connection.query(
                """
                insert into ha_elections (tenant_id, cluster, replica, version, start_time,
                    newest_sample, received_at, elected_at, changed_at)
                values (\(change.tenant), \(change.cluster), \(change.replica), \(version),
                    \(change.startTime), \(change.newestSample), \(receivedAt), \(.now), \(.now))
                on conflict (tenant_id, cluster) do nothing
                returning \(HAElectionRow.columns)
                """,
                HAElectionRow.init
            ).first
        }
        return try connection.query(
            """
            update ha_elections set replica = \(change.replica), start_time = \(change.startTime),
                newest_sample = \(change.newestSample), version = \(version),
                received_at = \(receivedAt), changed_at = \(.now),
                elected_at = case when replica = \(change.replica) then elected_at else \(.now) end
            where tenant_id = \(change.tenant) and cluster = \(change.cluster)
                and version = \(expected)
            returning \(HAElectionRow.columns)
            """,
            HAElectionRow.init
        ).first
    }
}

extension HAElectionRow {
    fileprivate static let columns: SQLStatement = """
        tenant_id, cluster, replica, version, start_time, newest_sample,
        \(.age(of: "received_at")), \(.age(of: "elected_at"))
        """

    fileprivate init(_ row: any SQLRow) throws {
        self.init(
            tenant: try row.tenant(0),
            cluster: try row.text(1),
            replica: try row.text(2),
            version: try row.integer(3),
            startTime: try row.integer(4),
            newestSample: try row.integer(5),
            receivedAge: try row.age(6),
            electedAge: try row.age(7)
        )
    }
}
