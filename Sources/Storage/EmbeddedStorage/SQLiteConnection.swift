import CSQLite
import ClusterInterface
package import StorageSchema
import Telemetry

/// A connection to the store's file; the connection is closed when this object is released.
///
/// Only one thread uses it at a time.
package final class SQLiteConnection {
    private let handle: OpaquePointer
    private let isReadOnly: Bool
    /// Prepared statements by their text.
    private var statements: [String: SQLiteStatement] = [:]

    /// The maximum number of statements that stay prepared.
    ///
    /// The code has fewer statements than this, but a statement that contains a list of values is prepared separately
    /// for each length of the list.
    private static let maximumStatementCount = 256

    /// - Parameter busyTimeout: The longest wait for a lock of another connection.
    init(path: String, isReadOnly: Bool, busyTimeout: Duration) throws(StoreError) {
        let access = isReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE
        var opened: OpaquePointer?
        let code = sqlite3_open_v2(path, &opened, access | SQLITE_OPEN_NOMUTEX, nil)
        guard code == SQLITE_OK, let handle = opened else {
            // SQLite returns a connection even if opening fails, and that connection holds the error.
            defer { sqlite3_close_v2(opened) }
            throw StoreError(opened)
        }
        sqlite3_extended_result_codes(handle, 1)
        sqlite3_busy_timeout(handle, Int32(clamping: Int(busyTimeout / .milliseconds(1))))
        self.handle = handle
        self.isReadOnly = isReadOnly
    }

    deinit {
        statements = [:]
        sqlite3_close_v2(handle)
    }

    /// Runs `work` in a transaction: commits when it returns, rolls back when it throws.
    ///
    /// A connection that only reads sees a single state of the file.
    func transaction<Value>(_ work: (SQLiteConnection) throws -> Value) throws -> Value {
        // A writer takes the write lock at the start. If it tried to upgrade a read lock later, SQLite would fail
        // instead of waiting for other writers.
        try execute(isReadOnly ? "begin" : "begin immediate")
        do {
            let value = try work(self)
            try execute("commit")
            return value
        } catch {
            // SQLite itself rolls back after some errors, such as a full disk.
            if sqlite3_get_autocommit(handle) == 0 { _ = try? execute("rollback") }
            throw error
        }
    }

    /// Whether the last call failed because another connection held a lock.
    var wasBusy: Bool { sqlite3_errcode(handle) & 0xFF == SQLITE_BUSY }

    /// Opens a blob for reading in parts.
    func blob(in column: String, of table: String, row: Int64) throws(StoreError) -> SQLiteBlob {
        try SQLiteBlob(in: column, of: table, row: row, handle)
    }

    private func run(_ statement: SQLStatement, _ body: (SQLiteRow) throws -> Void) throws {
        let (text, values) = statement.written(for: .sqlite)
        try tracedSync(SQLDialect.sqlite.span(of: text)) { _ in try prepared(text).run(values, body)
        }
    }

    private func prepared(_ text: String) throws(StoreError) -> SQLiteStatement {
        if let statement = statements[text] { return statement }
        let statement = try SQLiteStatement(text, handle)
        if statements.count == Self.maximumStatementCount { statements = [:] }
        statements[text] = statement
        return statement
    }
}

extension SQLiteConnection: SQLConnection {
    package var dialect: SQLDialect { .sqlite }

    /// Does nothing, because the SQLite store keeps its counters in tables and has no SQL sequences.
    package func raiseSequences() {}

    @discardableResult
    package func query<Value>(
        _ statement: SQLStatement,
        _ read: (any SQLRow) throws -> Value
    ) throws -> [Value] {
        var values: [Value] = []
        try run(statement) { values.append(try read($0)) }
        return values
    }

    @discardableResult
    package func execute(_ statement: SQLStatement) throws -> Int {
        try run(statement) { _ in }
        return Int(sqlite3_changes(handle))
    }

    package func run(_ script: String) throws {
        guard sqlite3_exec(handle, script, nil, nil, nil) == SQLITE_OK else {
            throw StoreError(handle)
        }
    }
}
