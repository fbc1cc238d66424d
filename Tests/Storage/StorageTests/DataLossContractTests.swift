import ClusterInterface
import HashRing
import MetricsModel
import StorageSchema
import Testing

@Suite struct DataLossContractTests {
    private func loss(_ start: Int64, _ end: Int64, of tenant: TenantID? = nil) -> DataLoss {
        DataLoss(tenant: tenant, range: TimeRange(start: start, end: end), cause: .logsLost)
    }

    @Test(arguments: StoreKind.available)
    func `a loss is recorded once, and reported until it is acknowledged`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let red = try TenantID("red")
            for loss in [
                loss(10, 20), loss(10, 20), loss(15, 30), loss(7, 7), loss(10, 20, of: red),
            ] {
                try await store.record(loss)
            }
            let known = try await store.unacknowledgedLosses()
            #expect(known.map(\.range) == [loss(10, 30).range, loss(10, 20).range])
            #expect(known.map(\.tenant) == [nil, red])

            #expect(try await store.acknowledge(loss: known[0].number))
            #expect(try await !store.acknowledge(loss: 999))
            try await store.record(loss(12, 25))
            #expect(try await store.unacknowledgedLosses() == [known[1]])
            try await store.record(loss(25, 40))
            #expect(try await store.allLosses().map(\.isAcknowledged) == [true, false, false])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a lost import is reported once, even after a later import`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            var times: [Int64] = []
            for level in 0...2 {
                try await store.publish(
                    SampleBlocks.block(tenant: .anonymous, number: UInt64(level), level: level)
                )
                times.append(try await store.checkImports(known: times.last ?? 0))
            }
            #expect(times[0] == 0 && times[1] > 0 && times[2] > times[1])
            #expect(try await store.allLosses().isEmpty)

            // `lost` is the time of an import that the database does not know, as if it was lost with an earlier term.
            let lost = times[1] - 1000
            #expect(try await store.checkImports(known: lost) == times[2])
            let loss = try #require(try await store.unacknowledgedLosses().first)
            #expect(
                loss.cause == .importLost
                    && loss.affects(.anonymous, in: TimeRange(start: 0, end: 1))
            )
            #expect(try await store.acknowledge(loss: loss.number))
            // After the acknowledgement, another ingester reports the same lost import.
            #expect(try await store.checkImports(known: lost) == times[2])
            #expect(try await store.unacknowledgedLosses().isEmpty)
        }
    }

    @Test(arguments: StoreKind.available)
    func `an acknowledgement does not apply to a new loss`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            try await store.recordNew(loss(10, 30))
            let first = try await store.unacknowledgedLosses()[0]
            #expect(try await store.acknowledge(loss: first.number))
            for _ in 0..<2 { try await store.recordNew(loss(12, 25)) }
            #expect(try await store.unacknowledgedLosses().map(\.range) == [loss(12, 25).range])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a restored copy ends with its own acknowledgement, not with an earlier one`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            try await store.record(loss(10, 30))
            let first = try await store.unacknowledgedLosses()[0]
            #expect(try await store.acknowledge(loss: first.number))
            // `copy` simulates a second data loss that was recorded after `first`, and so has a higher number. Its row
            // has disappeared in a database failover, so it is recorded again.
            var copy = loss(12, 25)
            copy.number = first.number + 1
            for known in [first, copy, copy] { try await store.record(known) }
            let restored = try await store.unacknowledgedLosses()
            try #require(restored.map(\.range) == [copy.range])
            #expect(try await store.acknowledge(loss: restored[0].number))
            try await store.record(copy)
            #expect(try await store.unacknowledgedLosses().isEmpty)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a single process with another log has lost what the last one had not stored`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            try await store.begin(SingleLog(id: "1"), isDamaged: false, at: 100)
            try await store.note(SingleLog(id: "1", storedThrough: 200), isClosed: true, at: 200)
            try await store.begin(SingleLog(id: "2"), isDamaged: false, at: 300)
            try await store.note(SingleLog(id: "2", storedThrough: 350), isClosed: false, at: 360)
            try await store.begin(SingleLog(id: "2"), isDamaged: false, at: 400)
            #expect(try await store.allLosses().isEmpty)
            try await store.begin(SingleLog(id: "3"), isDamaged: false, at: 500)
            #expect(try await store.allLosses().map(\.range) == [loss(350, 500).range])
            try await store.begin(SingleLog(id: "3"), isDamaged: true, at: 600)
            #expect(try await store.allLosses().map(\.range) == [loss(350, 600).range])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a clock that had jumped ahead hides no lost log`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            try await store.begin(SingleLog(id: "1"), isDamaged: false, at: 100)
            for (stored, now): (Int64, Int64) in [(9000, 9000), (200, 300), (150, 310)] {
                try await store.note(
                    SingleLog(id: "1", storedThrough: stored),
                    isClosed: false,
                    at: now
                )
            }
            try await store.begin(SingleLog(id: "2"), isDamaged: false, at: 400)
            #expect(try await store.allLosses().map(\.range) == [loss(200, 400).range])
        }
    }

    @Test(arguments: StoreKind.available)
    func `an older copy of the log or of the store is a loss, once`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let log = SingleLog(id: "1", stamp: 7, storedThrough: 200)
            try await store.begin(SingleLog(id: "1"), isDamaged: false, at: 100)
            try await store.note(log, isClosed: false, at: 210)
            try await store.begin(log, isDamaged: false, at: 300)
            #expect(try await store.allLosses().isEmpty)
            for start: Int64 in [400, 500] {
                try await store.begin(SingleLog(id: "1", stamp: 6), isDamaged: false, at: start)
            }
            for start: Int64 in [800, 900] {
                let ahead = SingleLog(id: "1", stamp: 9, storedThrough: 700)
                try await store.begin(ahead, isDamaged: false, at: start)
            }
            let losses = try await store.allLosses()
            #expect(losses.map(\.cause) == [.logsLost, .databaseWentBack])
            #expect(losses.map(\.range) == [loss(200, 400).range, loss(200, 700).range])
        }
    }

    @Test(arguments: StoreKind.available)
    func `the ring has the cluster, and the log of each member with its gap`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            var member = RingMember(instance: "a", address: "a:1", state: .pending, tokens: [])
            member.logID = "1"
            member.gap = LogGap(startAge: 900_000, endAge: 300_000)
            member = try await store.register(member)
            #expect(member.cluster.count == 32 && member.logID == "1")
            let gap = try #require(try await store.members().first?.gap)
            #expect(gap.startAge >= 899_999 && (299_999..<899_999).contains(gap.endAge))
            (member.gap, member.logStamp) = (nil, 7)
            try await store.heartbeat(member)
            #expect(try await store.members().map(\.gap) == [nil])
            #expect(try await store.members().map(\.logStamp) == [7])
        }
    }
}
