import ClusterInterface
import HashRing
import MetricsModel
import StorageSchema
import SuiteScheduling
import TestSupport
import Testing

@testable import PostgresStorage
@testable import StorageFixtures

@Suite(.sideBySide, .disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct OutageTests {
    /// Expects a call to fail as unavailable, but not because it timed out while waiting for a free connection.
    private func expectUnavailable(_ call: () async throws -> Void) async {
        let error = await #expect(throws: StoreError.self) { try await call() }
        guard case .unavailable(let cause)? = error, !cause.isEmpty else {
            Issue.record("\(String(describing: error))")
            return
        }
        #expect(!cause.hasPrefix("no connection came free"))
    }

    @Test func `calls fail fast while the database is gone and work when it is back`() async throws
    {
        let postgres = try ThrowawayPostgres.start()
        var settings = PostgresSettings()
        settings.maximumWait = .seconds(120)
        let store = try PostgresStore(url: try postgres.freshDatabase(), settings: settings)
        try await store.migrate()
        let member = RingMember(instance: "i", address: "a:1", state: .active, tokens: [1, 2])
        let registered = try await store.register(member)

        postgres.stopImmediately()
        for _ in 0..<20 {
            await expectUnavailable { try await store.heartbeat(registered) }
        }
        await expectUnavailable { try await store.check() }

        try postgres.startAgain()
        let deadline = ContinuousClock.now + .seconds(60)
        while (try? await store.check()) == nil, ContinuousClock.now < deadline {
            try await Task.sleep(for: .milliseconds(20))
        }
        try await store.heartbeat(registered)
        #expect(try await store.members().map(\.tokens) == [[1, 2]])
        await store.close()
    }

    @Test func `a statement that takes too long is ended`() async throws {
        try await TestDatabase.withStore { database, store in
            var settings = PostgresSettings.patient
            settings.statementTimeout = .milliseconds(300)
            let impatient = try PostgresStore(url: database.url, settings: settings)
            let registered = try await store.register(
                RingMember(instance: "i", address: "a:1", state: .active, tokens: [])
            )
            try await Self.whileLocked(database) {
                await expectUnavailable { try await impatient.heartbeat(registered) }
            }
            await impatient.close()
            try await store.heartbeat(registered)
        }
    }

    @Test func `calls do not wait for a free connection for ever`() async throws {
        try await TestDatabase.withStore { database, patient in
            var settings = PostgresSettings.patient
            settings.connectionCount = 1
            settings.maximumWait = .milliseconds(300)
            let store = try PostgresStore(url: database.url, settings: settings)
            let registered = try await patient.register(
                RingMember(instance: "i", address: "a:1", state: .active, tokens: [])
            )
            let locker = try PostgresLocker(url: database.url)
            try locker.lock("ring_members")
            // Uses the only connection and waits for the lock.
            let blocked = Task {
                try await Self.untilBegun { try await store.heartbeat(registered) }
            }
            try await Self.untilSomeoneWaits(database)
            let error = await #expect(throws: StoreError.self) { try await store.members() }
            #expect(
                error?.description.contains("no connection came free") == true,
                "\(String(describing: error))"
            )
            let cancelled = Task { try await Self.untilBegun { try await store.members() } }
            cancelled.cancel()
            await #expect(throws: CancellationError.self) { try await cancelled.value }
            locker.unlock()
            try await blocked.value
            let members = try await Self.untilBegun { try await store.members() }
            #expect(members.count == 1)
            await store.close()
        }
    }

    @Test func `sessions that an earlier process has left are closed, and a running one goes on`()
        async throws
    {
        try await TestDatabase.withStore { database, other in
            var settings = PostgresSettings.patient
            settings.clientName = "ingester-a"
            let former = try PostgresStore(url: database.url, settings: settings)
            _ = try await former.members()
            func sessions(_ condition: String) throws -> String {
                try database.query(
                    """
                    select coalesce(string_agg(pid::text, ' '), '') from pg_stat_activity
                    where application_name = 'engram ingester-a' and \(condition)
                    """
                )
            }
            let left = try sessions("true")
            #expect(!left.isEmpty)
            while try sessions("state_change > clock_timestamp() - interval '1 s'") != "" {
                try await Task.sleep(for: .milliseconds(50))
            }
            // Sessions that are idle for longer than this timeout count as abandoned. A busy server may also exceed the
            // timeout, so the first call is retried.
            settings.answerTimeout = .seconds(1)
            let next = try PostgresStore(url: database.url, settings: settings)
            let deadline = ContinuousClock.now + .seconds(60)
            while (try? await next.members()) == nil, ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(20))
            }
            // A session ends some time after it was told to.
            while try sessions("pid = \(left)") != "", ContinuousClock.now < deadline {
                try await Task.sleep(for: .milliseconds(50))
            }
            #expect(try sessions("pid = \(left)") == "")
            #expect(try await former.members().isEmpty)
            #expect(try await other.members().isEmpty)
            await former.close()
            await next.close()
        }
    }

    /// Runs `body` while another session holds a lock that heartbeats wait for.
    private static func whileLocked(
        _ database: TestDatabase,
        _ body: () async throws -> Void
    ) async throws {
        let locker = try PostgresLocker(url: database.url)
        try locker.lock("ring_members")
        try await body()
        locker.unlock()
    }

    /// Repeats a call that timed out while waiting for a free connection.
    ///
    /// The time to connect and to begin a transaction counts as part of that wait.
    private static func untilBegun<Value: Sendable>(
        _ call: @Sendable () async throws -> Value
    ) async throws -> Value {
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            do {
                return try await call()
            } catch StoreError.unavailable(let cause)
                where cause.hasPrefix("no connection came free") && ContinuousClock.now < deadline
            {
                continue
            }
        }
    }

    private static func untilSomeoneWaits(_ database: TestDatabase) async throws {
        let deadline = ContinuousClock.now + .seconds(60)
        let waiting = """
            select count(*) from pg_locks l join pg_database d on d.oid = l.database
            where not l.granted and d.datname = current_database()
            """
        while try database.query(waiting) == "0", ContinuousClock.now < deadline {
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}
