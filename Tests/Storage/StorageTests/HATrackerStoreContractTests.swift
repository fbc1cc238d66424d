import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@Suite struct HATrackerStoreContractTests {
    private let red: TenantID
    private let blue: TenantID

    init() throws {
        red = try TenantID("red")
        blue = try TenantID("blue")
    }

    private func change(
        _ cluster: String = "eu",
        to replica: String = "a",
        of tenant: TenantID? = nil,
        startTime: Int64 = .min,
        newestSample: Int64 = 5,
        receivedAge: Int64 = 0,
        from version: Int64? = nil
    ) -> HAElectionChange {
        HAElectionChange(
            tenant: tenant ?? red,
            cluster: cluster,
            replica: replica,
            startTime: startTime,
            newestSample: newestSample,
            receivedAge: receivedAge,
            expectedVersion: version
        )
    }

    @Test(arguments: StoreKind.available)
    func `of two concurrent first elections one succeeds, and the other gets its row`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let answers = try await withThrowingTaskGroup(of: HAElectionAnswer.self) { group in
                for replica in ["a", "b", "c", "d"] {
                    group.addTask { try await store.compareAndSet(change(to: replica)) }
                }
                var answers: [HAElectionAnswer] = []
                for try await answer in group { answers.append(answer) }
                return answers
            }
            #expect(answers.count { $0.isWritten } == 1)
            let winner = try #require(answers.first { $0.isWritten }?.row)
            #expect(winner.startTime == .min && winner.newestSample == 5)
            for answer in answers {
                #expect(answer.row?.replica == winner.replica)
                #expect(answer.row?.version == winner.version)
            }
            let rows = try await store.haElections(changedWithin: nil)
            #expect(rows.map(\.replica) == [winner.replica])
            #expect(rows.map(\.tenant) == [red] && rows.map(\.cluster) == ["eu"])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a row changes only if the writer has seen its current version`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let first = try #require(
                try await store.compareAndSet(change(receivedAge: 40_000)).row
            )
            #expect(first.receivedAge >= 40_000 && first.receivedAge < 100_000)
            #expect(first.electedAge < 40_000)
            let second = try await store.compareAndSet(
                change(newestSample: 9, from: first.version)
            )
            #expect(second.isWritten)
            let heard = try #require(second.row)
            #expect(heard.version > first.version && heard.newestSample == 9)
            #expect(heard.receivedAge < 40_000)
            // A writer that has seen only the first row gets the current one.
            let late = try await store.compareAndSet(change(to: "b", from: first.version))
            #expect(!late.isWritten && late.row?.version == heard.version)
            #expect(late.row?.replica == "a")
            let third = try await store.compareAndSet(
                change(to: "b", startTime: 9, newestSample: 30, from: heard.version)
            )
            #expect(third.isWritten && third.row?.replica == "b" && third.row?.startTime == 9)
        }
    }

    @Test(arguments: StoreKind.available)
    func `an update keeps the time of the election, and another replica begins a new one`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let first = try #require(try await store.compareAndSet(change()).row)
            try await backdateByAnHour(store)
            let heard = try #require(
                try await store.compareAndSet(change(from: first.version)).row
            )
            #expect(heard.electedAge > 1_800_000)
            let other = try #require(
                try await store.compareAndSet(change(to: "b", from: heard.version)).row
            )
            #expect(other.electedAge < 1_800_000)
        }
    }

    @Test(arguments: StoreKind.available)
    func `clusters and tenants are separate, and names may have any character except NUL`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let hostile = "'; drop table ha_elections; -- \u{1F}\n\"\\%_\u{10FFFF}"
            let long = String(repeating: "x", count: HAElectionChange.maximumNameSize)
            for cluster in ["eu", "EU", hostile, long] {
                for tenant in [red, blue] {
                    let answer = try await store.compareAndSet(
                        change(cluster, to: hostile, of: tenant)
                    )
                    #expect(answer.isWritten && answer.row?.cluster == cluster)
                }
            }
            let rows = try await store.haElections(changedWithin: nil)
            #expect(rows.count == 8)
            #expect(rows.allSatisfy { $0.replica == hostile })
            #expect(Set(rows.map(\.version)).count == 8)
            #expect(rows.map(\.tenant) == Array(repeating: blue, count: 4) + [red, red, red, red])
            #expect(try await store.rowCounts(of: red)["ha_elections"] == 4)
        }
    }

    @Test(arguments: StoreKind.available)
    func `recent changes can be read alone`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            _ = try await store.compareAndSet(change("one"))
            try await backdateByAnHour(store)
            _ = try await store.compareAndSet(change("two", receivedAge: 1_000_000))
            let recent = try await store.haElections(changedWithin: .seconds(900))
            #expect(recent.map(\.cluster) == ["two"])
            let wide = try await store.haElections(changedWithin: .seconds(7200))
            #expect(wide.map(\.cluster) == ["one", "two"])
        }
    }

    @Test(arguments: StoreKind.available)
    func `silent clusters are removed, and no version is used twice`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let old = try #require(
                try await store.compareAndSet(change(receivedAge: 1_900_000)).row
            )
            _ = try await store.compareAndSet(change("alive"))
            #expect(try await store.removeHAElections(silentFor: .seconds(1800)) == 1)
            #expect(try await store.haElections(changedWithin: nil).map(\.cluster) == ["alive"])
            // A writer that still remembers the row does not restore it.
            let late = try await store.compareAndSet(change(from: old.version))
            #expect(late == HAElectionAnswer(isWritten: false, row: nil))
            let new = try #require(try await store.compareAndSet(change(to: "b")).row)
            #expect(new.version > old.version)
            let stale = try await store.compareAndSet(change(from: old.version))
            #expect(!stale.isWritten && stale.row?.replica == "b")
        }
    }

    private func backdateByAnHour(_ store: some TestedStore) async throws {
        let hour = Duration.seconds(3600)
        try await store.write(.allTenants) { connection in
            _ = try connection.execute(
                "update ha_elections set elected_at = \(.ago(hour)), changed_at = \(.ago(hour))"
            )
        }
    }
}
