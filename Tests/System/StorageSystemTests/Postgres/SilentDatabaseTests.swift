import ClusterInterface
import MetricsModel
import PostgresStorage
import StorageSchema
import SuiteScheduling
import TestSupport
import Testing

@testable import StorageFixtures

/// The database is on another host, because a broken loopback connection is noticed at once.
@Suite(
    .sideBySide,
    .disabled(if: TestDatabase.isMissing, TestDatabase.skipReason),
    .timeLimit(.minutes(2))
)
struct SilentDatabaseTests {
    private let host: IsolatedHost
    private let postgres: ThrowawayPostgres
    private let url: String
    private let store: PostgresStore

    init() async throws {
        do {
            host = try IsolatedHost()
        } catch {
            try Test.cancel("the machine allows no network of its own: \(error)")
        }
        var settings = PostgresSettings()
        settings.answerTimeout = .seconds(1)
        settings.connectTimeout = .seconds(2)
        settings.clientName = "ingester-a"
        // The settings above must override these timeouts in the URL.
        let times = "?connect_timeout=60&tcp_user_timeout=60000&keepalives=0"
        postgres = try ThrowawayPostgres.start(on: host)
        url = try postgres.freshDatabase()
        store = try PostgresStore(url: url + times, settings: settings)
        // Retry, because a busy server may exceed the short timeouts.
        try await eventually { [store] in try await store.migrate() }
    }

    @Test func `after a cut of the network only the first calls wait, and later all work again`()
        async throws
    {
        try host.cutOff()
        // The first round runs before the store has noticed the outage, and the second round after. If each call waited
        // for its own timeout, one after the other on each connection, a round would take 75 s.
        for _ in 0..<2 { #expect(await failures(count: 100) < .seconds(30)) }
        try host.connect()
        let members = try await eventually { try await store.members() }
        #expect(members.isEmpty)
        await store.close()
    }

    @Test func `after two cuts the server has no more sessions than connections`() async throws {
        func useAllConnections() async {
            await withTaskGroup(of: Void.self) { group in
                for _ in 0..<20 {
                    group.addTask { [store] in
                        await #expect(throws: Never.self) { try await store.members() }
                    }
                }
            }
        }
        await useAllConnections()
        for _ in 0..<2 {
            try host.cutOff()
            _ = await failures(count: 10)
            try host.connect()
            _ = try await eventually { try await store.members() }
            await useAllConnections()
        }
        let sessions = try await eventually {
            let text = try postgres.query(
                "select count(*) from pg_stat_activity where application_name like 'engram %'",
                url: url
            )
            let count = try #require(Int(text))
            guard count <= PostgresSettings().connectionCount else {
                throw TestSupportError("\(count) sessions")
            }
            return count
        }
        #expect(sessions > 0)
        await store.close()
    }

    @Test func `a publish that was cut off can be repeated`() async throws {
        let record = BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: 1, low: 2),
            range: TimeRange(start: 1_767_000_000_000, end: 1_767_000_000_010),
            level: 0,
            seriesCount: 1,
            sampleCount: 1,
            size: 32 << 20,
            directory: 0..<1
        )
        let body = [UInt8](repeating: 7, count: record.size)
        let block = NewBlock(record: record, metrics: [], body: body)
        let publish = Task { [store] in try await store.publish(block) }
        // Wait until a part of the block has been sent, so that the outage interrupts the upload.
        try await Task.sleep(for: .milliseconds(200))
        try host.cutOff()
        await #expect(throws: StoreError.self) { try await store.members() }
        try host.connect()
        _ = await publish.result
        _ = try await eventually { try await store.publish(block) }
        #expect(try await store.blocks(of: .anonymous, overlapping: .all).count == 1)
        await store.close()
    }

    /// Makes `count` concurrent calls, and returns the time until all of them have failed.
    private func failures(count: Int) async -> Duration {
        let start = ContinuousClock.now
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<count {
                group.addTask { [store] in
                    await #expect(throws: StoreError.self) { try await store.members() }
                }
            }
        }
        return ContinuousClock.now - start
    }

    /// Repeats a call for some time until it succeeds.
    private func eventually<Value>(_ call: () async throws -> Value) async throws -> Value {
        let deadline = ContinuousClock.now + .seconds(60)
        while ContinuousClock.now < deadline {
            if let value = try? await call() { return value }
            try await Task.sleep(for: .milliseconds(20))
        }
        return try await call()
    }
}
