import ClusterInterface
package import StorageSchema

extension PostgresConnection: SQLConnection {
    package var dialect: SQLDialect { .postgres }

    package func raiseSequences() throws {
        // Logical replication copies rows but not sequences, so a sequence may be behind the stored numbers.
        try execute("select raise_sequences()")
        try execute("select skip_known_numbers() where \(hasUnrecordedFailover)")
    }

    /// The SQL condition that the server's current term (see ``StoreHistory``) is not recorded yet and may have begun
    /// with a failover.
    ///
    /// A failover is recognised by a changed timeline. If the server reports no timeline, every new term counts as a
    /// possible failover, even a term that began with a plain restart.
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
