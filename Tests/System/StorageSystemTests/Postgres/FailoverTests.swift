import ClusterInterface
import MetricsModel
import StorageSchema
import SuiteScheduling
import TestSupport
import Testing

@testable import PostgresStorage
@testable import StorageFixtures

/// A real primary with a real standby.
@Suite(.sideBySide, .disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct FailoverTests {
    private let primary: ThrowawayPostgres
    private let database: String

    init() async throws {
        primary = try ThrowawayPostgres.start(
            settings: ["fsync=off", "wal_writer_delay=10s", "bgwriter_lru_maxpages=0"]
        )
        database = try primary.freshDatabase()
        let store = try store(on: [primary])
        try await store.migrate()
        await store.close()
    }

    private func store(
        on servers: [ThrowawayPostgres],
        knowing position: ServerPosition? = nil
    ) throws -> PostgresStore {
        var settings = PostgresSettings.patient
        settings.knownPosition = position
        return try PostgresStore(
            url: ThrowawayPostgres.url(database, on: servers),
            settings: settings
        )
    }

    private func standby() throws -> ThrowawayPostgres {
        try primary.startStandby(settings: ["fsync=off"])
    }

    private static func block(_ number: UInt64) -> NewBlock {
        let record = BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: 0, low: number),
            range: TimeRange(start: 1_767_000_000_000, end: 1_767_000_000_010),
            level: 0,
            seriesCount: 1,
            sampleCount: 1,
            size: 1,
            directory: 0..<1
        )
        return NewBlock(record: record, metrics: [], body: [1])
    }

    private func blockCount(on server: ThrowawayPostgres) throws -> String {
        try server.query(
            "set engram.all_tenants = 'on'; select count(*) from blocks",
            url: ThrowawayPostgres.url(database, on: [server])
        )
    }

    /// Repeats a call until the store's outage is over.
    private func retrying<Value>(_ call: () async throws -> Value) async throws -> Value {
        let deadline = ContinuousClock.now + .seconds(60)
        while true {
            do { return try await call() } catch StoreError.unavailable where .now < deadline {
                try await Task.sleep(for: .milliseconds(50))
            }
        }
    }

    private func port(_ store: PostgresStore) async throws -> Int? {
        try await retrying {
            try await store.read(.cluster) {
                try $0.query("select inet_server_port()") { try $0.count(0) }.first
            }
        }
    }

    @Test func `a crash loses no block although the server commits asynchronously`() async throws {
        try primary.set("synchronous_commit", to: "off")
        let store = try store(on: [primary])
        for number: UInt64 in 1...3 { try await store.publish(Self.block(number)) }
        primary.stopImmediately()
        try primary.startAgain()
        #expect(try blockCount(on: primary) == "3")
        await store.close()
    }

    @Test func `open connections leave a server that was closed for writes`() async throws {
        let standby = try standby()
        let store = try store(on: [primary, standby])
        try await store.publish(Self.block(1))
        try standby.catchUp(with: primary)
        try primary.set("default_transaction_read_only", to: "on")
        let error = await #expect(throws: StoreError.self) {
            try await store.publish(Self.block(2))
        }
        #expect(error?.description.hasPrefix("the store refuses: ") == true)
        try standby.promote()
        _ = try await retrying { try await store.publish(Self.block(2)) }
        #expect(try [blockCount(on: primary), blockCount(on: standby)] == ["1", "2"])
        await store.close()
    }

    @Test func `a former primary is not used again, not even after a restart`() async throws {
        let standby = try standby()
        let running = try store(on: [primary, standby])
        #expect(try await port(running) == primary.port)
        #expect(
            try await running.durability()
                == Durability(syncsToDisk: false, standbyCount: 1, waitsForStandby: false)
        )
        #expect(await running.survey() == ServerSurvey(writable: [primary].compactMap(\.address)))
        try standby.cutOff()
        try standby.promote()

        // Both accept writes now.
        let restarted = try store(on: [primary, standby])
        #expect(try await port(restarted) == standby.port)
        #expect(await running.survey().writable == [primary, standby].compactMap(\.address))
        #expect(try await port(running) == standby.port)

        standby.stopImmediately()
        let position = try #require(running.position.flatMap { ServerPosition("\($0)") })
        let informed = try store(on: [primary, standby], knowing: position)
        // This store can learn of the newer timeline only from an ingester, which `learn` simulates.
        let told = try store(on: [primary, standby])
        #expect(await told.survey().silent == [standby].compactMap(\.address))
        told.learn(positionText: "another/origin 0 9")
        #expect(try await port(told) == primary.port)
        told.learn(positionText: try #require(running.positionText))
        for store in [running, informed, told] {
            let error = await #expect(throws: StoreError.self) { try await store.members() }
            #expect(
                error?.refusal?.contains("timeline 1, but this process knows of timeline 2") == true
            )
        }

        // An operator declares the outdated state of the former primary authoritative.
        let command = try store(on: [primary])
        #expect(try await command.acceptAsRestored() == 0)
        #expect(try await port(running) == primary.port)
        try standby.startAgain()
        let later = try store(on: [standby, primary])
        #expect(try await port(later) == primary.port)
        for store in [running, restarted, informed, told, command, later] { await store.close() }
    }

    @Test func `a promoted standby lacks the marks of its lag, and a restarted server lacks none`()
        async throws
    {
        let standby = try standby()
        let store = try store(on: [primary, standby])
        let early = try await store.status(advancing: .always).mark
        try standby.catchUp(with: primary)
        try standby.cutOff()
        let late = try await store.status(advancing: .always).mark
        primary.stopImmediately()
        try primary.startAgain()
        #expect(
            try await retrying { try await store.status(advancing: .never) }.mark.term != late.term
        )
        #expect(late.isReached(by: try await store.progress(ofTerms: [late.term])))
        primary.stopImmediately()
        try standby.promote()
        let terms = try await retrying { try await store.progress(ofTerms: [late.term]) }
        #expect(early.isReached(by: terms) && !late.isReached(by: terms))
        await store.close()
    }

    /// Both standbys are cut off at the start, so the second never receives what the first writes as the primary.
    @Test(arguments: [false, true])
    func `numbers grow across two failovers`(isLossNoticed: Bool) async throws {
        let first = try store(on: [primary])
        _ = try await first.status(advancing: .always)
        await first.close()
        let standbys = [try standby(), try standby()]
        for standby in standbys { try standby.cutOff() }
        var numbers: [Int64] = []
        for (index, server) in ([primary] + standbys).enumerated() {
            // After a failover, the database's sequences jump to the current time in milliseconds, or up to a second
            // beyond it. Before the second failover, wait until the clock has passed the numbers issued after the
            // first.
            if index > 1 { try await Task.sleep(for: .seconds(2)) }
            if index > 0 { try server.promote() }
            let store = try store(on: [server])
            if index > 0, isLossNoticed { try await store.noteWentBack() }
            numbers.append(try await store.order(["up"], of: .anonymous, in: .all).number)
            await store.close()
            server.stopImmediately()
        }
        #expect(numbers[0] == 1 && numbers[0] < numbers[1] && numbers[1] < numbers[2])
    }

    @Test func `a server without room is not said to be silent`() async throws {
        let store = try store(on: [primary])
        let error = await #expect(throws: StoreError.self) {
            try await store.write(.cluster) {
                try $0.run("do $$ begin raise disk_full using message = 'No space left'; end $$")
            }
        }
        #expect(error?.description == "the store refuses: No space left (SQLSTATE 53100)")
        await store.close()
    }
}

@Suite(.sideBySide) struct ServerAddressTests {
    @Test(arguments: [
        ("postgres://u@a/db", ["a"]),
        ("postgres://u@a:1,[::1]:2,c/db?sslmode=require", ["a:1", "::1:2", "c"]),
        ("postgres:///db?host=a,b&port=7", ["a:7", "b:7"]),
        ("postgres:///db", ["the server"]),
    ])
    func `each server of a URL keeps the other options`(url: String, names: [String]) throws {
        let addresses = try #require(ServerAddress.all(in: url))
        #expect(addresses.map(\.name) == names)
        #expect(addresses.allSatisfy { $0.options.contains { $0 == ("dbname", "db") } })
    }
}
