import CLibpq
package import ClusterInterface
import Glibc
import StorageSchema
import Telemetry

/// A connection for use by one thread; the connection is closed when this object is released.
///
/// Sending and waiting have client-side deadlines too, because a host that has vanished sends no error.
package final class PostgresConnection {
    let address: ServerAddress
    private let connection: OpaquePointer
    private let settings: PostgresSettings
    private let database: SharedDatabaseState
    /// The value of ``DatabaseState/outageCount`` when the last response arrived.
    private(set) var outageCount = 0
    /// Whether a running statement on this connection is abandoned when a database outage begins.
    var endsWithOutage = false
    /// Whether a response on this connection ends an outage; false while the server is still being checked.
    var endsOutage = true
    /// The term of the server when the last transaction began; see ``StoreHistory``.
    var term = ""
    /// The timeline of the server when the connection was opened; nil if the server does not report it.
    var timeline: Int64?
    /// Whether the connection is unusable because a response did not arrive in time.
    ///
    /// The response may still arrive, and would be mistaken for the response to another statement.
    private var isAbandoned = false

    /// The time that the client waits beyond the statement timeout; normally the database cancels the statement first.
    private static let patience: Duration = .seconds(5)
    /// The interval at which a waiting thread checks whether an outage has begun.
    private static let longestPause: Duration = .milliseconds(250)

    /// - Throws: ``StoreError/unavailable(_:)``.
    init(
        _ address: ServerAddress,
        settings: PostgresSettings,
        database: SharedDatabaseState
    ) throws(StoreError) {
        let connectSeconds = max(2, Int(settings.connectTimeout.components.seconds))
        // The URL's options override `defaults`, but not `fixed`.
        let defaults = [
            ("fallback_application_name", Self.applicationName(of: settings)),
            // Require a primary: a standby, or a server that is still recovering, has an outdated copy of the ring.
            ("target_session_attrs", "read-write"),
        ]
        let fixed = [
            ("client_encoding", "UTF8"), ("connect_timeout", "\(connectSeconds)"),
            ("keepalives", "1"), ("keepalives_idle", "2"), ("keepalives_interval", "1"),
            ("keepalives_count", "3"), ("tcp_user_timeout", "5000"),
        ]
        let options: [(name: String, value: String)]
        do { options = try address.options(with: settings) } catch {
            throw .unavailable("the credentials cannot be read: \(error)")
        }
        guard let connection = Self.connect(defaults + options + fixed) else {
            throw .unavailable("no memory for a connection")
        }
        self.address = address
        self.connection = connection
        self.settings = settings
        self.database = database
        guard PQstatus(connection) == CONNECTION_OK else {
            throw StoreError(connecting: lastMessage)
        }
        // Use non-blocking mode, because sending would otherwise wait without a deadline.
        PQsetnonblocking(connection, 1)
        // Discard notices, which are meant for interactive use.
        PQsetNoticeProcessor(connection, { _, _ in }, nil)
    }

    deinit { PQfinish(connection) }

    var isAlive: Bool { !isAbandoned && PQstatus(connection) == CONNECTION_OK }

    var isInTransaction: Bool { PQtransactionStatus(connection) != PQTRANS_IDLE }

    /// The text as a quoted SQL literal.
    func literal(_ text: String) throws(StoreError) -> String {
        guard let quoted = PQescapeLiteral(connection, text, text.utf8.count) else {
            throw .unavailable(lastMessage)
        }
        defer { PQfreemem(quoted) }
        return String(cString: quoted)
    }

    package func run(_ script: String) throws(StoreError) {
        try run(script, within: settings.statementTimeout + Self.patience)
    }

    func run(_ script: String, within limit: Duration) throws(StoreError) {
        _ = try finish(PQsendQuery(connection, script), within: limit)
    }

    /// Runs statements without parameters, and returns the first row of the last one as text; NULL becomes an empty
    /// string.
    func firstRow(of script: String, within limit: Duration) throws(StoreError) -> [String] {
        let result = try finish(PQsendQuery(connection, script), within: limit)
        guard result.rowCount > 0 else { return [] }
        return (0..<result.columnCount).map { column in
            result.bytes(row: 0, column: column).map { String(decoding: $0, as: UTF8.self) } ?? ""
        }
    }

    /// Runs one statement, with parameters and result in binary format.
    ///
    /// The statement does not stay prepared on the server.
    func query(
        _ sql: String,
        _ parameters: [PostgresParameter]
    ) throws(StoreError) -> PostgresResult {
        try tracedSync(SQLDialect.postgres.span(of: sql)) { span throws(StoreError) in
            let result = try self.result(of: sql, parameters)
            span?.set("db.response.returned_rows", result.rowCount)
            return result
        }
    }

    private func result(
        of sql: String,
        _ parameters: [PostgresParameter]
    ) throws(StoreError) -> PostgresResult {
        var buffer: [UInt8] = []
        var ranges: [Range<Int>?] = []
        for parameter in parameters {
            let start = buffer.count
            let hasValue = parameter.append(to: &buffer)
            ranges.append(hasValue ? start..<buffer.count : nil)
        }
        // Add a byte so that even an empty last value has an address; libpq would take a null pointer as SQL NULL.
        buffer.append(0)
        let sent = buffer.withUnsafeBytes { bytes in
            PQsendQueryParams(
                connection,
                sql,
                Int32(parameters.count),
                parameters.map(\.typeID),
                ranges.map { range in
                    range.flatMap { bytes.baseAddress?.advanced(by: $0.lowerBound) }?
                        .assumingMemoryBound(to: CChar.self)
                },
                ranges.map { Int32($0?.count ?? 0) },
                Array(repeating: 1, count: parameters.count),
                1
            )
        }
        return try finish(sent, within: settings.statementTimeout + Self.patience)
    }

    /// Sends what libpq has queued, waits for all results and returns the last one.
    ///
    /// - Parameter isQueued: The return value of the libpq function that queued the statement; 1 means success.
    /// - Throws: The first error of the results.
    private func finish(
        _ isQueued: Int32,
        within limit: Duration
    ) throws(StoreError) -> PostgresResult {
        guard isQueued == 1 else { throw .unavailable(lastMessage) }
        let deadline = ContinuousClock.now + limit
        try send(deadline, limit)
        var last: PostgresResult?
        var failure: StoreError?
        while true {
            try receive(deadline, limit)
            guard let pointer = PQgetResult(connection) else { break }
            let result = PostgresResult(pointer)
            switch result.status {
            case PGRES_COMMAND_OK, PGRES_TUPLES_OK, PGRES_EMPTY_QUERY: last = result
            default: failure = failure ?? StoreError(result, isAlive: isAlive)
            }
        }
        if isAlive, endsOutage {
            outageCount = database.withLock { database in
                database.answered(at: .now)
                return database.outageCount
            }
        }
        if let failure { throw failure }
        guard let last else { throw .unavailable(lastMessage) }
        return last
    }

    private func send(
        _ deadline: ContinuousClock.Instant,
        _ limit: Duration
    ) throws(StoreError) {
        while true {
            switch PQflush(connection) {
            case 0: return
            case 1:
                // Read while sending, because the server stops reading if its own output is not consumed.
                try wait(for: POLLIN | POLLOUT, Self.longestPause, deadline, limit)
                try consumeInput()
            default: throw .unavailable(lastMessage)
            }
        }
    }

    /// Waits until the next result has arrived.
    private func receive(
        _ deadline: ContinuousClock.Instant,
        _ limit: Duration
    ) throws(StoreError) {
        // With encryption, the encryption layer may have buffered decrypted bytes that libpq has not read yet. Polling
        // the socket does not report those bytes. To pick them up quickly, let libpq read after every wait, even one
        // that timed out, and keep the first waits short.
        let isEncrypted = PQsslInUse(connection) == 1 || PQgssEncInUse(connection) == 1
        var pause = isEncrypted ? Duration.zero : Self.longestPause
        while PQisBusy(connection) == 1 {
            let hasInput = try wait(for: POLLIN, pause, deadline, limit)
            if isEncrypted {
                pause =
                    hasInput ? .zero : min(max(pause * 2, .milliseconds(1)), Self.longestPause)
            }
            try consumeInput()
        }
    }

    private func consumeInput() throws(StoreError) {
        guard PQconsumeInput(connection) == 1 else { throw .unavailable(lastMessage) }
    }

    /// Waits until the socket is ready for `events`, but no longer than `pause`.
    ///
    /// - Returns: Whether the socket is ready.
    @discardableResult
    private func wait(
        for events: Int32,
        _ pause: Duration,
        _ deadline: ContinuousClock.Instant,
        _ limit: Duration
    ) throws(StoreError) -> Bool {
        let left = deadline - ContinuousClock.now
        let outage = endsWithOutage || database.isClosed && !endsOutage ? database.outage : nil
        guard left > .zero, outage == nil else {
            isAbandoned = true
            throw outage ?? .unavailable("no answer within \(limit)")
        }
        var interest = pollfd(fd: PQsocket(connection), events: Int16(events), revents: 0)
        return poll(&interest, 1, Int32((min(pause, left) / .milliseconds(1)).rounded(.up))) > 0
    }

    private var lastMessage: String {
        let message = String(cString: PQerrorMessage(connection))
        let lines = message.split(whereSeparator: \.isNewline).map { $0.trimmingTabs() }
        return lines.isEmpty ? "the connection is gone" : lines.joined(separator: "; ")
    }

    private static func connect(_ options: [(name: String, value: String)]) -> OpaquePointer? {
        let copies = options.map { (strdup($0.name), strdup($0.value)) }
        defer {
            for (name, value) in copies {
                free(name)
                free(value)
            }
        }
        let names = copies.map { UnsafePointer($0.0) } + [nil]
        let values = copies.map { UnsafePointer($0.1) } + [nil]
        return PQconnectdbParams(names, values, 0)
    }
}

extension Substring {
    /// Removes the leading tabs that libpq puts on the continuation lines of its messages.
    fileprivate func trimmingTabs() -> String { String(drop { $0 == "\t" }) }
}
