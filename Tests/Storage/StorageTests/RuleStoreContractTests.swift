import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@Suite struct RuleStoreContractTests {
    private let red: TenantID
    private let blue: TenantID

    init() throws {
        red = try TenantID("red")
        blue = try TenantID("blue")
    }

    private func key(
        _ name: String,
        in namespace: String = "ns",
        of tenant: TenantID? = nil
    )
        -> RuleGroupKey
    {
        RuleGroupKey(tenant: tenant ?? red, namespace: namespace, name: name)
    }

    @Test(arguments: StoreKind.available)
    func `the newest version of each group is in force, and all remain`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let text = "'; drop table rule_groups; -- \n  \u{10FFFF}"
            try await store.writeRuleGroups(
                [key("a"): "1", key("a/b", in: "x y"): text],
                of: red,
                author: "ann",
                maximumCount: 0
            )
            try await store.writeRuleGroups([key("a"): "2"], of: red, author: "", maximumCount: 0)
            try await store.writeRuleGroups(
                [key("a", of: blue): "3"],
                of: blue,
                author: "",
                maximumCount: 0
            )
            let groups = try await store.ruleGroups(of: red)
            #expect(groups.map(\.key) == [key("a"), key("a/b", in: "x y")])
            #expect(groups.map(\.document) == ["2", text])
            #expect(groups.allSatisfy { $0.changedAt > 1_700_000_000_000 })
            let history = try await store.ruleGroupHistory(key("a"), limit: 9)
            #expect(history.map(\.document) == ["2", "1"])
            #expect(history.map(\.author) == ["", "ann"])
            for (version, limit, size, documents) in [
                (Int64.max, 9, 2, ["2", "1"]), (.max, 9, 1, ["2"]), (.max, 1, 9, ["2"]),
                (history[1].version, 9, 1, ["1"]), (history[1].version - 1, 9, 9, []),
            ] {
                let part = try await store.ruleGroupHistory(
                    key("a"),
                    through: version,
                    limit: limit,
                    totalSize: size
                )
                #expect(part.map(\.document) == documents)
            }

            let all = try await store.ruleGroups(changedAfter: 0, limit: 9)
            #expect(all.map(\.document) == [text, "2", "3"])
            let later = try await store.ruleGroups(changedAfter: all[0].version, limit: 1)
            #expect(later == [all[1]])

            try await store.writeRuleGroups([key("a"): ""], of: red, author: "", maximumCount: 0)
            #expect(try await store.ruleGroups(of: red).map(\.document) == [text])
            let last = try await store.ruleGroups(changedAfter: all[2].version, limit: 9)
            #expect(last.map(\.document) == [""])
        }
    }

    @Test(arguments: StoreKind.available)
    func `a tenant at its limit can replace groups, but not add one`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            for name in ["a", "b"] {
                try await store.writeRuleGroups(
                    [key(name): "1"],
                    of: red,
                    author: "",
                    maximumCount: 2
                )
            }
            let count = try await store.writeRuleGroups(
                [key("a"): "2"],
                of: red,
                author: "",
                maximumCount: 2
            )
            #expect(count == 2)
            await #expect(throws: RuleGroupLimitReached(limit: 2, count: 3)) {
                try await store.writeRuleGroups(
                    [key("c"): "1"],
                    of: red,
                    author: "",
                    maximumCount: 2
                )
            }
            #expect(try await store.ruleGroups(of: red).map(\.document) == ["2", "1"])
        }
    }

    @Test(arguments: StoreKind.available)
    func `only the holder of a lease writes the state of a group`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            var row = RuleStateRow(key: key("a"), evaluatedAt: 1, document: "{}")
            try await store.write(row, under: nil)
            let lease = try #require(
                try await store.acquireLease(
                    "rules/a",
                    of: RuleLeases.tenant,
                    holder: "x",
                    lasting: .seconds(60)
                )
            )
            row.evaluatedAt = 2
            try await store.write(row, under: lease)
            #expect(try await store.ruleStates(of: red) == [row])
            #expect(try await store.ruleStates(of: blue) == [])
            try await store.releaseLease(lease)
            var late = row
            late.evaluatedAt = 3
            await #expect(throws: StoreError.leaseLost("rules/a")) {
                try await store.write(late, under: lease)
            }
            await #expect(throws: StoreError.leaseLost("rules/a")) {
                try await store.removeRuleState(of: key("a"), under: lease)
            }
            #expect(try await store.ruleStates(of: nil) == [row])
            try await store.removeRuleState(of: key("a"), under: nil)
            #expect(try await store.ruleStates(of: nil) == [])
        }
    }

    @Test(arguments: StoreKind.available)
    func `the smallest states that fit a size are chosen by their bytes`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            // These documents have 6 bytes in 6 characters, and 8 bytes in 4 characters.
            for (name, document) in [("ascii", #""abcd""#), ("kanji", #""日本""#)] {
                let row = RuleStateRow(key: key(name), evaluatedAt: 1, document: document)
                try await store.write(row, under: nil)
            }
            for (size, names) in [
                (5, []), (6, ["ascii"]), (13, ["ascii"]), (14, ["ascii", "kanji"]),
            ] {
                let rows = try await store.ruleStates(totalSize: size)
                #expect(Set(rows.map(\.key)) == Set(names.map { key($0) }), "in \(size) bytes")
            }
        }
    }

    @Test(arguments: StoreKind.available)
    func `a process renews its leases for rules, and sees those of all others`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            func acquire(_ name: String, lasting seconds: Int) async throws -> Lease {
                let lease = try await store.acquireLease(
                    name,
                    of: RuleLeases.tenant,
                    holder: "holder of \(name)",
                    lasting: .seconds(seconds)
                )
                return try #require(lease)
            }
            let mine = try await acquire("rules/mine", lasting: -1)
            let lost = try await acquire("rules/lost", lasting: -1)
            _ = try await acquire("rules/expired", lasting: -1)
            _ = try await acquire("retention", lasting: 60)
            let taken = try await acquire("rules/lost", lasting: 60)
            let all = try await store.renewRuleLeases([mine, lost], lasting: .seconds(60))
            #expect(all == [taken, mine])
            #expect(try await store.renewRuleLeases([], lasting: .seconds(60)) == all)
            #expect(try await store.backlog().compactors == ["holder of retention"])
        }
    }
}
