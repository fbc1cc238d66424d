import ClusterInterface
import HashRing
import MetricsModel
import StorageSchema
import Testing

@Suite struct RingStoreContractTests {
    private func member(_ instance: String = "ingester-1", tokens: [UInt32] = []) -> RingMember {
        var member = RingMember(
            instance: instance,
            address: "10.0.0.1:9021",
            httpAddress: "http://10.0.0.1:9020",
            zone: "a",
            state: .joining,
            tokens: tokens
        )
        member.settings = SharedSettings(
            replicationFactor: 3,
            pollInterval: 1,
            heartbeatInterval: 2
        )
        return member
    }

    /// The member without ages, which depend on the store's clock.
    private func timeless(_ members: [RingMember]) -> [RingMember] {
        members.map { member in
            var member = member
            member.heartbeatAge = 0
            member.unstoredAge = nil
            member.registeredAge = nil
            member.placedAge = nil
            member.zoneAge = nil
            member.formerUnstoredAge = nil
            member.cluster = ""
            return member
        }
    }

    @Test(arguments: StoreKind.available)
    func `changes have the rows of members that are not steady, and the others together`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            var request = RingChanges.Request(heartbeatAge: 600_000, registeredAge: -1000)
            #expect(try await store.changes(request) == RingChanges(of: [], for: request))
            for number in 0..<6 {
                var row = try await store.register(
                    member("ingester-\(number)", tokens: [UInt32(number)])
                )
                row.state = number == 1 ? .leaving : .active
                row.unstoredAge = number == 2 ? nil : 1_000_000 * Int64(number)
                row.gap = number == 3 ? LogGap(startAge: 2000, endAge: 1000) : nil
                try await store.heartbeat(row)
            }
            request.instances = ["ingester-5", "gone"]
            let changes = try await store.changes(request)
            #expect(changes.members.map(\.tokens) == [[1], [2], [3], [5]])
            #expect(changes.rest.count == 2 && changes.rest.epochSum == 2)
            #expect((4_000_000..<4_600_000).contains(changes.rest.unstoredAge))
            for (heartbeat, registered): (Int64, Int64) in [(-1000, -1000), (600_000, 600_000)] {
                let all = try await store.changes(
                    RingChanges.Request(heartbeatAge: heartbeat, registeredAge: registered)
                )
                #expect(all.members.count == 6 && all.rest == RingChanges.Rest())
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `stalled tenants are read until a heartbeat or a registration clears them`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let request = RingChanges.Request(heartbeatAge: 600_000, registeredAge: -1000)
            let tenants = ["it's", "null", String(repeating: "x", count: 150)]
            var row = try await store.register(member("a", tokens: [1]))
            (row.state, row.unstoredAge) = (.active, 9_000_000)
            for registers in [false, true] {
                row.stalled = StalledFlushes(tenants: tenants, othersUnstoredAge: 1_000_000)
                try await store.heartbeat(row)
                for read in [try await store.members(), try await store.changes(request).members] {
                    let stalled = try #require(read.first?.stalled)
                    #expect(stalled.tenants == tenants)
                    #expect((1_000_000..<1_600_000).contains(stalled.othersUnstoredAge))
                }
                row.stalled = nil
                if registers {
                    _ = try await store.register(row)
                } else {
                    try await store.heartbeat(row)
                }
                #expect(try await store.members().map(\.stalled) == [nil])
                #expect(try await store.changes(request).members.isEmpty)
            }
        }
    }

    @Test(arguments: StoreKind.available, [MemberState.readOnly, .leaving, .active])
    func `a place in shards is as old as the row, unless the member has given it up since`(
        kind: StoreKind,
        between: MemberState
    ) async throws {
        try await kind.withStore { store in
            var current = try await store.register(member(tokens: [1]))
            // The store's clock moves on.
            while try await store.members().first?.registeredAge ?? .max < 20 {}
            current.state = between
            try await store.heartbeat(current)
            let row = try await store.register(member(tokens: [1]))
            // The store reads the clock for `placedAge` after it does for `registeredAge`. So `placedAge` is smaller
            // only if the member has been ineligible for tenant shards since it first registered.
            let (placed, registered) = (
                try #require(row.placedAge), try #require(row.registeredAge)
            )
            #expect((placed < registered) == (between != .active))
        }
    }

    @Test(arguments: StoreKind.available)
    func `a zone keeps its age while its members are replaced, until one comes from another zone`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            func join(_ name: String, _ zone: String, token: UInt32) async throws -> RingMember {
                var new = member(name, tokens: [])
                (new.zone, new.state) = (zone, .pending)
                var row = try await store.register(new)
                (row.state, row.tokens) = (.active, [token])
                try await store.heartbeat(row)
                return row
            }
            /// Returns two lists: the members whose `zoneAge` exceeds their `registeredAge`, and those for which it is
            /// less.
            func compare() async throws -> [[String]] {
                // SQLite reads its clock again for each row, so only the ages of one row are compared.
                let rows = try await store.members().map {
                    ($0.instance, try #require($0.zoneAge) - (try #require($0.registeredAge)))
                }
                return [rows.filter { $0.1 > 10 }.map(\.0), rows.filter { $0.1 < -10 }.map(\.0)]
            }
            func wait() async throws {
                while try await store.members().contains(where: { $0.heartbeatAge < 30 }) {}
            }
            let first = try await join("a1", "a", token: 1)
            try await wait()
            _ = try await join("a2", "a", token: 2)
            try await store.unregister(first)
            _ = try await join("a3", "a", token: 3)
            _ = try await join("b1", "b", token: 4)
            #expect(try await compare()[0] == ["a2", "a3"])
            try await wait()
            _ = try await join("a2", "a", token: 2)
            _ = try await join("a3", "b", token: 3)
            let moved = try await compare()
            #expect(moved[0] == ["a2"] && moved[1].contains("a3"))
        }
    }

    @Test(arguments: StoreKind.available)
    func `the last known age of unstored samples outlives restarts`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            var current = try await store.register(member())
            #expect((0..<600_000).contains(try #require(current.formerUnstoredAge)))
            current.unstoredAge = 7_200_000
            try await store.heartbeat(current)
            for _ in 0..<2 { try await store.heartbeat(try await store.register(member())) }
            let row = try #require(try await store.members().first)
            #expect(row.unstoredAge == nil)
            #expect((7_200_000..<7_800_000).contains(try #require(row.formerUnstoredAge)))
        }
    }

    @Test(arguments: StoreKind.available)
    func `the age of unstored samples is stored with the heartbeat and grows`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            var current = try await store.register(member())
            #expect(current.unstoredAge == nil)
            current.unstoredAge = 5000
            try await store.heartbeat(current)
            var age: Int64 = 0
            while age < 5030 {
                age = try #require(try await store.members().first?.unstoredAge)
                #expect((5000..<60_000).contains(age))
            }
            current.unstoredAge = nil
            try await store.heartbeat(current)
            #expect(try await store.members().map(\.unstoredAge) == [nil])
            current.unstoredAge = 1
            try await store.heartbeat(current)
            // A new process that registers under the same name has not reported an `unstoredAge` yet.
            #expect(try await store.register(member()).unstoredAge == nil)
            current.unstoredAge = 5000
            #expect(try await store.register(current).unstoredAge ?? 0 >= 4999)
        }
    }

    @Test(arguments: StoreKind.available)
    func `the store knows who has left and is not back`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let first = try await store.register(member())
            let second = try await store.register(member("ingester-2"))
            #expect(try await store.departedMembers().isEmpty)
            try await store.unregister(first)
            try await store.unregister(second)
            let departed = try await store.departedMembers()
            #expect(departed.map(\.instance) == ["ingester-1", "ingester-2"])
            #expect(departed.allSatisfy { $0.zone == "a" && $0.heartbeatAge < 60_000 })
            _ = try await store.register(member())
            #expect(try await store.departedMembers().map(\.instance) == ["ingester-2"])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a member registers with the first epoch and is listed`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            #expect(try await store.members().isEmpty)
            var expected = member(tokens: [0, 7, 1 << 31, .max])
            let registered = try await store.register(expected)
            expected.epoch = 1
            #expect(timeless([registered]) == [expected])
            #expect((0..<10_000).contains(registered.heartbeatAge))
            _ = try await store.register(member("ingester-0"))
            #expect(try await store.members().map(\.instance) == ["ingester-0", "ingester-1"])
            #expect(timeless(try await store.members()).last == expected)
        }
    }

    @Test(arguments: StoreKind.available)
    func `taking an identity raises the epoch and keeps the tokens`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let first = try await store.register(member(tokens: [1, 2]))
            var replacement = member()
            replacement.address = "10.0.0.2:9021"
            replacement.state = .pending
            let second = try await store.register(replacement)
            #expect(second.epoch == first.epoch + 1)
            #expect(second.tokens == [1, 2])
            #expect(second.address == "10.0.0.2:9021")
            #expect(second.state == .pending)
            let third = try await store.register(member(tokens: [3]))
            #expect(third.tokens == [3])
            #expect(third.epoch == second.epoch + 1)
            #expect(try await store.members().count == 1)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a member that returns learns which deletions it has missed`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let (red, blue) = (try TenantID("red"), try TenantID("blue"))
            let range = TimeRange(start: 100, end: 500)
            func order(_ tenant: TenantID) async throws -> SeriesDeletion {
                try await store.order([], of: tenant, in: range)
            }
            var member = try await store.register(member())
            let before = try await order(red)
            try await store.advance(before, to: .stored)
            let waiting = try await order(blue)
            try await store.unregister(member)
            // `unregister` is repeated, as after a lost response. The deletion number that the first call recorded
            // stays.
            let without = try await order(red)
            try await store.advance(without, to: .done)
            try await store.unregister(member)
            member = try await store.register(self.member())
            #expect(member.deletionsSeen == before.number)
            // If the member crashes before its flush, the next process gets the same `deletionsSeen`. That holds even
            // if the member leaves the ring again in between.
            try await store.heartbeat(member)
            member = try await store.register(self.member())
            #expect(member.deletionsSeen == before.number)
            try await store.unregister(member)
            member = try await store.register(self.member())
            #expect(member.deletionsSeen == before.number)
            member.deletionsSeen = nil
            try await store.heartbeat(member)
            #expect(try await store.register(self.member()).deletionsSeen == nil)

            // The deletion `waiting` is still pending when the member leaves. Other processes may complete that
            // deletion without knowing that the member has returned. So `waiting` and all later deletions count as
            // missed by the member.
            member = try await store.register(self.member())
            try await store.unregister(member)
            member = try await store.register(self.member())
            #expect(member.deletionsSeen == waiting.number - 1)
            member.deletionsSeen = nil
            try await store.heartbeat(member)
            try await store.advance(waiting, to: .stored)
            try await store.unregister(member)
            member = try await store.register(self.member(tokens: [1]))
            #expect(member.deletionsSeen == nil)

            // A member without tokens may miss a deletion that is requested after its registration.
            try await store.unregister(member)
            #expect(try await store.register(self.member()).deletionsSeen == without.number)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a heartbeat sets state and tokens`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            var current = try await store.register(member())
            for state in MemberState.allCases {
                current.state = state
                current.tokens = [5, 6]
                try await store.heartbeat(current)
                #expect(timeless(try await store.members()) == timeless([current]))
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `tokens are read correctly while members join, return and leave`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            var expected: [String: [UInt32]] = [:]
            func check() async throws {
                let members = try await store.members()
                #expect(members.map(\.instance) == expected.keys.sorted())
                for member in members { #expect(member.tokens == expected[member.instance]) }
            }
            for number: UInt32 in 0..<12 {
                let name = "ingester-\(number % 5)"
                // Like a joining ingester, the member registers without tokens and gets them later. `check` reads the
                // ring in between.
                var joining = member(name)
                joining.state = .pending
                joining = try await store.register(joining)
                #expect(joining.tokens == expected[name] ?? [])
                expected[name] = joining.tokens
                try await check()
                if joining.tokens.isEmpty { joining.tokens = [number, number + 100] }
                joining.state = .joining
                try await store.heartbeat(joining)
                expected[name] = joining.tokens
                try await check()
                joining.state = .active
                try await store.heartbeat(joining)
                try await check()
                if number % 3 == 2 {
                    try await store.unregister(joining)
                    expected[name] = nil
                    try await check()
                }
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `a replaced process is fenced`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let old = try await store.register(member(tokens: [1]))
            let new = try await store.register(member())
            let fenced = StoreError.fenced(instance: "ingester-1", epoch: new.epoch)
            await #expect(throws: fenced) { try await store.heartbeat(old) }
            await #expect(throws: fenced) { try await store.unregister(old) }
            #expect(timeless(try await store.members()) == timeless([new]))
            try await store.heartbeat(new)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a member that has left has no heartbeat, and its epoch is never used again`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let first = try await store.register(member())
            try await store.unregister(first)
            #expect(try await store.members().isEmpty)
            let error = await #expect(throws: StoreError.self) { try await store.heartbeat(first) }
            guard case .missing? = error else {
                Issue.record("\(String(describing: error))")
                return
            }
            try await store.unregister(first)
            let second = try await store.register(member())
            #expect(second.epoch > first.epoch)
            await #expect(throws: StoreError.self) { try await store.heartbeat(first) }
        }
    }

    @Test(arguments: StoreKind.available)
    func `the age of a heartbeat grows until the next`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let current = try await store.register(member())
            var age: Int64 = 0
            while age < 30 { age = try #require(try await store.members().first).heartbeatAge }
            try await store.heartbeat(current)
            let next = try #require(try await store.members().first)
            #expect(next.heartbeatAge < 10_000)
            #expect(next.heartbeatAge >= 0)
        }
    }

    @Test(arguments: StoreKind.available)
    func `processes that register at the same time get different epochs`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let newcomer = member()
            let epochs = try await withThrowingTaskGroup(of: Int64.self) { group in
                for _ in 0..<8 { group.addTask { try await store.register(newcomer).epoch } }
                return try await group.reduce(into: Set<Int64>()) { $0.insert($1) }
            }
            #expect(epochs == Set(1...8))
            #expect(try await store.members().map(\.epoch) == [8])
        }
    }
}
