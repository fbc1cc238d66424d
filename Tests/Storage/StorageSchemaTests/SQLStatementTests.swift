import MetricsModel
import StorageSchema
import Testing

@Suite struct SQLStatementTests {
    private func text(_ statement: SQLStatement) -> [String] {
        [statement.written(for: .postgres).text, statement.written(for: .sqlite).text]
    }

    @Test func `values become parameters, in their order`() {
        let quote = "' or 1 = 1"
        let statement: SQLStatement =
            "a = \(quote) and b in (\(.list(["\(1)", "\(2)"]))) limit \(3)"
        #expect(
            text(statement) == [
                "a = $1 and b in ($2, $3) limit $4", "a = ? and b in (?, ?) limit ?",
            ]
        )
        let values = statement.written(for: .sqlite).values
        #expect(values.count == 4)
        guard case .text(quote)? = values.first, case .integer(3)? = values.last else {
            Issue.record("\(values)")
            return
        }
    }

    @Test func `a statement within another one is a part of it`() {
        let columns: SQLStatement = "name, \(.milliseconds(of: "changed_at"))"
        let statement: SQLStatement =
            "select \(columns) from t where tenant = \(TenantID.anonymous) \(.forUpdate)"
        #expect(
            text(statement) == [
                "select name, (extract(epoch from changed_at) * 1000)::bigint from t where tenant = $1 for update",
                "select name, changed_at from t where tenant = ? ",
            ]
        )
    }
}
