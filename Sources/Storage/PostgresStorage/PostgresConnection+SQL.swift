import ClusterInterface
package import StorageSchema

extension PostgresConnection: SQLConnection {
    package var dialect: SQLDialect { .postgres }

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
