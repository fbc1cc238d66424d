import ClusterInterface
import HashRing
import MetricsModel
import StorageSchema
import Testing

/// Stored times that are in the future, as they are after the database's clock has been set back.
@Suite struct FutureTimesContractTests {
    private static let columns: [(table: SQLStatement, name: SQLStatement)] = [
        ("ring_members", "heartbeat_at"), ("distributors", "heartbeat_at"),
        ("ha_elections", "received_at"), ("ha_elections", "elected_at"), ("leases", "expires_at"),
    ]

    @Test(arguments: StoreKind.available)
    func `maintenance lets the heartbeats and leases of dead processes expire`(
        kind: StoreKind
    )
        async throws
    {
        try await kind.withStore { store in
            try await Self.fill(store)
            try await Self.setAll(to: .fromNow(.seconds(86_400)), in: store)
            try await store.maintain()
            let ages = try await Self.ages(in: store)
            #expect(ages.dropLast().allSatisfy { (0..<60_000).contains($0) })
            #expect((-300_000 ..< -240_000).contains(try #require(ages.last)))
        }
    }

    @Test(arguments: StoreKind.available)
    func `maintenance does not change times in the past`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            try await Self.fill(store)
            try await Self.setAll(to: .ago(.seconds(3600)), in: store)
            try await store.maintain()
            #expect(try await Self.ages(in: store).allSatisfy { $0 >= 3_600_000 })
        }
    }

    /// Adds one row to each table.
    private static func fill(_ store: some TestedStore) async throws {
        _ = try await store.register(
            RingMember(instance: "a", address: "a:1", zone: "", state: .active, tokens: [1])
        )
        _ = try await store.beat(distributor: "d", timeout: .seconds(60))
        _ = try await store.compareAndSet(
            HAElectionChange(
                tenant: .anonymous,
                cluster: "c",
                replica: "r",
                startTime: 0,
                newestSample: 0,
                receivedAge: 0,
                expectedVersion: nil
            )
        )
        _ = try await store.acquireLease("job", of: .anonymous, holder: "a", lasting: .seconds(30))
    }

    private static func setAll(to time: SQLStatement, in store: some SQLStore) async throws {
        try await store.transaction(.allTenants, readOnly: false) { connection in
            for (table, name) in columns {
                try connection.execute("update \(table) set \(name) = \(time)")
            }
        }
    }

    /// The age of each column's value in milliseconds, which is negative for a time in the future.
    private static func ages(in store: some SQLStore) async throws -> [Int64] {
        try await store.transaction(.allTenants, readOnly: true) { connection in
            try columns.map { table, name in
                try connection.query(
                    "select \(.age(of: "stored_at")) from (select \(name) as stored_at from \(table)) as times"
                ) { try $0.integer(0) }[0]
            }
        }
    }
}
