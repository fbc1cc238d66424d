package import ClusterInterface
package import MetricsModel

/// A transaction in one of the databases.
package protocol SQLConnection {
    var dialect: SQLDialect { get }

    /// Runs one statement and reads each row of its result.
    @discardableResult
    func query<Value>(
        _ statement: SQLStatement,
        _ read: (any SQLRow) throws -> Value
    ) throws -> [Value]

    /// Runs one statement and ignores its rows.
    ///
    /// - Returns: The number of rows that were inserted, updated or deleted.
    @discardableResult
    func execute(_ statement: SQLStatement) throws -> Int

    /// Runs any number of statements without parameters.
    func run(_ script: String) throws

    /// Advances all SQL sequences past the numbers that are stored in the tables.
    ///
    /// After a failover, it also advances the sequences past any numbers that lost commits may have used.
    func raiseSequences() throws
}

/// A row of a result.
///
/// Columns count from 0.
///
/// All methods throw ``StoreError/corrupt(_:)`` if the value has another type.
package protocol SQLRow {
    /// Reads an integer; nil if the value is NULL.
    func optionalInteger(_ column: Int) throws -> Int64?
    func text(_ column: Int) throws -> String
    func id(_ column: Int) throws -> BlockID
    func texts(_ column: Int) throws -> [String]
    func tokens(_ column: Int) throws -> [UInt32]
}

extension SQLRow {
    package func integer(_ column: Int) throws -> Int64 {
        guard let value = try optionalInteger(column) else {
            throw StoreError.corrupt("column \(column) is null")
        }
        return value
    }

    package func count(_ column: Int) throws -> Int { Int(try integer(column)) }

    /// Reads an age in milliseconds, at least 0 even if a clock was set back.
    package func age(_ column: Int) throws -> Int64 { max(0, try integer(column)) }

    package func range(_ start: Int, _ end: Int) throws -> TimeRange {
        TimeRange(start: try integer(start), end: try integer(end))
    }

    package func tenant(_ column: Int) throws -> TenantID {
        let name = try text(column)
        guard let tenant = try? TenantID(name) else {
            throw StoreError.corrupt("\"\(name)\" is not a valid tenant")
        }
        return tenant
    }
}
