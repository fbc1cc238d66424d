import ClusterInterface
package import StorageSchema

extension PostgresConnection: SQLConnection {
    package var dialect: SQLDialect { .postgres }

    package func raiseSequences() throws {
        // Logical replication copies rows but not sequences. So after a switch to such a copy, a sequence may be lower
        // than numbers that are already in the tables.
        try execute("select raise_sequences()")
        try execute("select skip_known_numbers() where \(hasUnrecordedFailover)")
    }

    /// An SQL condition that is true if the server's current term is not recorded yet and may have begun with a
    /// failover.
    ///
    /// ``StoreHistory`` explains terms. A failover is recognised by a changed timeline. If the server reports no
    /// timeline, every new term counts as a possible failover, even a term that began with a plain restart.
    var hasUnrecordedFailover: SQLStatement {
        timeline == nil
            ? "(select bool_and(term <> \(term)) from store_terms)"
            : "exists (select 1 from store_terms where timeline <> \(timeline))"
    }

    @discardableResult
    package func query<Value>(
        _ statement: SQLStatement,
        _ read: (any SQLRow) throws -> Value
    ) throws -> [Value] {
        let result = try result(of: statement)
        return try (0..<result.rowCount).map { try read(PostgresRow(result: result, row: $0)) }
    }

    @discardableResult
    package func execute(_ statement: SQLStatement) throws -> Int {
        try result(of: statement).changedRowCount
    }

    private func result(of statement: SQLStatement) throws(StoreError) -> PostgresResult {
        let (text, values) = statement.written(for: .postgres)
        return try query(text, values.map(PostgresParameter.value))
    }
}
