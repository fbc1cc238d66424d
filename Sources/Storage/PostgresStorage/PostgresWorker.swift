import ClusterInterface
import MetricsModel
import StorageSchema
import Telemetry

/// Runs transactions on a connection, which it opens and replaces as needed.
///
/// One thread uses it.
final class PostgresWorker {
    private let search: ServerSearch
    private let settings: PostgresSettings
    private let database: SharedDatabaseState
    private var connection: PostgresConnection? {
        didSet {
            let difference = (connection == nil ? 0 : 1) - (oldValue == nil ? 0 : 1)
            database.withLock { $0.connectionsChanged(by: difference) }
        }
    }

    /// The longest time that a process may be idle within a transaction.
    ///
    /// After this time the server ends the session of a stalled process, and so releases its locks. Until then, a retry
    /// of the stalled flush has to wait for those locks.
    private static let longestPause: Duration = .seconds(15)

    /// The maximum number of attempts to begin a transaction on a new connection.
    ///
    /// An attempt is repeated if it finds that the server's term (see ``StoreHistory``) has just changed.
    private static let maximumAttempts = 3

    init(_ search: ServerSearch) {
        self.search = search
        settings = search.settings
        database = search.database
    }

    /// Runs `body` in a transaction; see ``begin(_:readOnly:)`` and ``finish(_:)``.
    func transaction<Value>(
        _ scope: RowScope,
        readOnly: Bool,
        _ body: (PostgresConnection) throws -> Value
    ) throws -> Value {
        try begin(scope, readOnly: readOnly)
        return try finish(body)
    }

    /// Begins a transaction; during an outage this fails at once.
    ///
    /// All settings end with the transaction, so a pooler may use another connection for the next one.
    func begin(_ scope: RowScope, readOnly: Bool) throws(StoreError) {
        if let outage = database.outage { throw outage }
        let wait = database.withLock { $0.beginWait(at: .now) }
        defer { database.withLock { $0.endWait(wait) } }
        do throws(StoreError) {
            // Try the open connection first. If that connection has died while idle, no statement has run yet, so it is
            // safe to begin again on a new connection.
            guard !beginOnOpenConnection(scope, readOnly: readOnly) else { return }
            for _ in 0..<Self.maximumAttempts {
                if let outage = database.outage { throw outage }
                let connection = try connect()
                guard try begin(scope, readOnly: readOnly, on: connection) else { continue }
                self.connection = connection
                return
            }
            throw .refused("each transaction reaches another server")
        } catch {
            noteFailure(error)
            throw error
        }
    }

    /// Runs `body` in the transaction that has begun; commits if `body` returns, and rolls back if it throws.
    ///
    /// - Throws: The errors of `body`, or ``StoreError/unavailable(_:)`` if it is unknown whether the commit succeeded.
    func finish<Value>(_ body: (PostgresConnection) throws -> Value) throws -> Value {
        guard let connection else { preconditionFailure("no transaction has begun") }
        do {
            let value = try body(connection)
            try tracedSync(SQLDialect.postgres.span(of: "commit")) { _ in
                try connection.run("commit")
            }
            return value
        } catch {
            rollBack()
            throw error
        }
    }

    /// Rolls back the transaction of a call that was abandoned while the transaction was beginning.
    func endAbandonedTransaction() {
        if connection?.isInTransaction == true { rollBack() }
    }

    /// Tries to reconnect until the outage ends, unless another thread is already reconnecting.
    ///
    /// - Parameter pause: Waits for a time; returns false if the store is closing.
    func recover(_ pause: (Duration) -> Bool) {
        guard database.withLock({ $0.startRecovery() }) else { return }
        while let delay = database.withLock({ $0.nextDelay() }), pause(delay) {
            connection = nil
            do { connection = try connect() } catch { noteFailure(error) }
        }
    }

    private func rollBack() {
        // If the rollback cannot be run, close the connection, which also rolls back.
        guard let connection, connection.isAlive,
            (try? connection.run("rollback", within: settings.answerTimeout)) != nil
        else {
            self.connection = nil
            return
        }
    }

    private func noteFailure(_ error: StoreError) {
        guard case .unavailable(let cause) = error else { return }
        database.withLock { $0.attemptFailed(cause, at: .now) }
    }

    private func beginOnOpenConnection(_ scope: RowScope, readOnly: Bool) -> Bool {
        if let connection, connection.outageCount == database.withLock({ $0.outageCount }),
            (try? begin(scope, readOnly: readOnly, on: connection)) == true
        {
            return true
        }
        connection = nil
        database.withLock { $0.checkSilence(at: .now) }
        return false
    }

    private func connect() throws(StoreError) -> PostgresConnection {
        let connection = try search.connect()
        try connection.prepareSession(within: settings.answerTimeout)
        if database.withLock({ $0.startCleaning() }) {
            try connection.closeFormerSessions(of: settings)
        }
        return connection
    }

    /// Begins a transaction on `connection`.
    ///
    /// - Returns: Whether the transaction may proceed; false if the connection reports a different term (see
    ///   ``StoreHistory``) than the server that the store has chosen.
    private func begin(
        _ scope: RowScope,
        readOnly: Bool,
        on connection: PostgresConnection
    ) throws(StoreError) -> Bool {
        // Omit `read write`, which would override the server's `default_transaction_read_only`.
        var sql = "begin isolation level read committed"
        sql += readOnly ? ", read only" : "; " + Self.durableCommit
        sql += "; set local statement_timeout = \(Self.milliseconds(settings.statementTimeout))"
        let pause = min(settings.statementTimeout, Self.longestPause)
        sql += "; set local idle_in_transaction_session_timeout = \(Self.milliseconds(pause))"
        switch scope {
        case .tenant(let tenant):
            sql += "; set local engram.tenant = \(try connection.literal(tenant.name))"
        case .allTenants: sql += "; set local engram.all_tenants = 'on'"
        case .cluster: break
        }
        // Only reads are abandoned in an outage, because a read can be retried or answered without the database. A
        // write keeps waiting, because its caller needs to know whether it was committed.
        connection.endsWithOutage = readOnly
        let term = try connection.readTerm(after: sql + "; ", within: settings.answerTimeout)
        return term == database.currentTerm
    }

    /// The SQL that makes a commit wait for the disk, unless the server already has a stricter setting.
    ///
    /// The commit must be durable, because an ingester drops its samples once they are committed.
    private static let durableCommit = """
        select set_config('synchronous_commit', 'on', true)
        where current_setting('synchronous_commit') = 'off'
        """

    private static func milliseconds(_ duration: Duration) -> Int {
        max(1, Int(duration / .milliseconds(1)))
    }
}
