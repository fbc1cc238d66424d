import ClusterInterface
import MetricsModel
import StorageSchema
import TestSupport
import Testing

@testable import PostgresStorage
@testable import StorageFixtures

@Suite(.disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct PostgresSessionTests {
    private static let settings = [
        "statement_timeout", "idle_in_transaction_session_timeout", "engram.tenant",
        "engram.all_tenants", "transaction_read_only",
    ]

    private func connect(
        _ url: String,
        _ settings: PostgresSettings = .patient
    ) throws(StoreError) -> PostgresConnection {
        try ServerSearch(url, settings).connect()
    }

    private func shown(_ connection: PostgresConnection) throws -> [String] {
        try Self.settings.flatMap { setting in
            try connection.query("select coalesce(current_setting(\(setting), true), '')") {
                try $0.text(0)
            }
        }
    }

    private func number(_ statement: SQLStatement, _ connection: PostgresConnection) throws -> Int?
    {
        try connection.query(statement) { try $0.count(0) }.first
    }

    @Test func `a transaction has its own time limits, and leaves no settings behind`()
        async throws
    {
        try await TestDatabase.withStore { database, _ in
            var settings = PostgresSettings.patient
            settings.statementTimeout = .seconds(7)
            let worker = PostgresWorker(ServerSearch(database.url, settings))
            let before = try connect(database.url, settings)
            let untouched = try shown(before)
            let inside = try worker.transaction(.tenant(.anonymous), readOnly: true, shown)
            #expect(inside == ["7s", "7s", "anonymous", "", "on"])
            // `after` holds the settings as seen outside of a transaction. Note the backend's process ID first, to
            // check that those settings are read on the same connection.
            let process = try worker.transaction(.cluster, readOnly: false) { connection in
                try number("select pg_backend_pid()", connection)
            }
            _ = try? worker.transaction(.tenant(.anonymous), readOnly: false) { _ in
                throw StoreError.unavailable("undone")
            }
            let after = try worker.transaction(.cluster, readOnly: false) { connection in
                try connection.run("commit")
                let values = try shown(connection)
                #expect(try number("select count(*) from pg_prepared_statements", connection) == 0)
                #expect(try number("select pg_backend_pid()", connection) == process)
                try connection.run("begin")
                return values
            }
            #expect(after == untouched)
        }
    }

    @Test func `the server soon notices that a process has vanished`() async throws {
        try await TestDatabase.withStore { database, _ in
            let settings = PostgresSettings.patient
            let worker = PostgresWorker(ServerSearch(database.url, settings))
            let seconds = try worker.transaction(.cluster, readOnly: true) { connection in
                try connection.query("select current_setting('tcp_keepalives_idle')") {
                    try $0.text(0)
                }
            }
            #expect(seconds == ["10"])
        }
    }

    @Test func `a read-only server counts as unavailable`() async throws {
        try await TestDatabase.withStore { database, _ in
            func connect(_ more: String) throws(StoreError) {
                let url = database.url + (database.url.contains("?") ? "&" : "?") + more
                _ = try self.connect(url)
            }
            let standby = "options=-c%20default_transaction_read_only%3Don"
            try connect("")
            let error = #expect(throws: StoreError.self) { try connect(standby) }
            #expect(
                error?.description.contains("read-only") == true,
                "\(String(describing: error))"
            )
            try connect(standby + "&target_session_attrs=any")
        }
    }

    @Test func `a tenant's transaction cannot write, change or remove rows of another`()
        async throws
    {
        try await TestDatabase.withStore { database, store in
            let red = try TenantID("red")
            for tenant in [red, .anonymous] {
                let record = BlockRecord(
                    tenant: tenant,
                    id: BlockID(high: 1, low: 2),
                    range: TimeRange(start: 1_767_000_000_000, end: 1_767_000_000_010),
                    level: 0,
                    seriesCount: 1,
                    sampleCount: 1,
                    size: 1,
                    directory: 0..<1
                )
                try await store.publish(NewBlock(record: record, metrics: [], body: [1]))
            }
            func asRed(_ sql: String) throws -> String {
                try database.query("begin; set local engram.tenant = 'red'; \(sql); commit")
            }
            for table in ["blocks", "block_pages"] {
                #expect(try asRed("select tenant_id from \(table)") == "red")
                #expect(
                    try asRed(
                        "with gone as (delete from \(table) where tenant_id = 'anonymous' "
                            + "returning 1) select count(*) from gone"
                    ) == "0"
                )
                #expect(throws: (any Error).self) {
                    try asRed("update \(table) set tenant_id = 'anonymous'")
                }
            }
            #expect(throws: (any Error).self) {
                try asRed(
                    "insert into block_pages values ('anonymous', gen_random_uuid(), "
                        + "1767000000000, 0, 'x')"
                )
            }
            let counts = try database.query(
                """
                begin; set local engram.all_tenants = 'on';
                select (select count(*) from blocks), (select count(*) from block_pages); commit
                """
            )
            #expect(counts == "2|2")
        }
    }

    @Test func `a connection that died while idle is replaced without an error`() async throws {
        var settings = PostgresSettings.patient
        settings.connectionCount = 1
        try await TestDatabase.withStore(settings: settings) { database, store in
            #expect(try await store.members().isEmpty)
            try database.query(
                """
                select pg_terminate_backend(pid, 5000) from pg_stat_activity
                where datname = current_database() and pid <> pg_backend_pid()
                """
            )
            #expect(try await store.members().isEmpty)
        }
    }

    @Test func `a missing server is unavailable, and the error has no password`() async throws {
        let port = try LoopbackPort.free()
        let store = try PostgresStore(url: "postgres://engram:secret@127.0.0.1:\(port)/x")
        let error = await #expect(throws: StoreError.self) { try await store.migrate() }
        guard case .unavailable(let cause)? = error else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(cause.contains("\(port)"))
        #expect(!cause.contains("secret"))
        await store.close()
        let wrong = #expect(throws: PostgresURLError.self) {
            try PostgresStore(url: "postgres://engram:secret@[x/?y=z")
        }
        #expect(wrong?.description.contains("secret") == false)
    }
}
