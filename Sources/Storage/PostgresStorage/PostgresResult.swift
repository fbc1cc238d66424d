import CLibpq
import ClusterInterface

/// The result of one statement, in binary format.
final class PostgresResult {
    private let result: OpaquePointer

    init(_ result: OpaquePointer) { self.result = result }

    deinit { PQclear(result) }

    var status: ExecStatusType { PQresultStatus(result) }

    /// The five-character SQLSTATE; nil if there is no error, or if the error comes from libpq itself.
    var errorCode: String? {
        PQresultErrorField(result, Int32(UInt8(ascii: "C"))).map { String(cString: $0) }
    }

    /// The error's main text, without details that repeat stored data.
    var errorMessage: String {
        let field = PQresultErrorField(result, Int32(UInt8(ascii: "M")))
        return String(cString: field ?? PQresultErrorMessage(result))
    }

    var rowCount: Int { Int(PQntuples(result)) }

    var columnCount: Int { Int(PQnfields(result)) }

    /// Rows that an insert, update or delete changed.
    var changedRowCount: Int { Int(String(cString: PQcmdTuples(result))) ?? 0 }

    /// The bytes of a value, which live as long as the result; nil for null.
    func bytes(row: Int, column: Int) -> UnsafeRawBufferPointer? {
        precondition(row < rowCount && column < columnCount)
        let (row, column) = (Int32(row), Int32(column))
        guard PQgetisnull(result, row, column) == 0 else { return nil }
        return UnsafeRawBufferPointer(
            start: PQgetvalue(result, row, column),
            count: Int(PQgetlength(result, row, column))
        )
    }
}
