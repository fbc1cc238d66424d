import ClusterInterface
import MetricsModel
import Testing

@Suite struct AccessTokenStoreContractTests {
    private func definition(_ id: String, tenants: [String]?) throws -> AccessTokenDefinition {
        AccessTokenDefinition(
            id: id,
            hash: "hash of \(id)",
            tenants: try tenants?.map { try TenantID($0) },
            scopes: ["read", "write"],
            selector: #"{team="it's"}"#,
            comment: "for \(id)\n; drop table access_tokens"
        )
    }

    @Test(arguments: StoreKind.available)
    func `tokens are read as they were created`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let empty = try #require(try await store.accessTokens(changedSince: nil))
            #expect(empty.tokens == [])
            let one = try definition("one", tenants: ["a", "b"])
            let two = try definition("two", tenants: nil)
            try await store.create(one, lifetime: nil)
            try await store.create(two, lifetime: .seconds(3600))
            let list = try #require(try await store.accessTokens(changedSince: empty.version))
            #expect(list.tokens.map(\.definition) == [one, two])
            #expect(list.tokens[0].expiresAt == nil && list.tokens[0].lastUsedAt == nil)
            let second = list.tokens[1]
            #expect(second.createdAt > 1_700_000_000_000)
            #expect(abs((second.expiresAt ?? 0) - second.createdAt - 3_600_000) < 10_000)
            await #expect(throws: StoreError.self) { try await store.create(one, lifetime: nil) }
        }
    }

    @Test(arguments: StoreKind.available)
    func `only created and revoked tokens change the version`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            var versions: [Int64?] = [nil]
            func next() async throws -> [String]? {
                let list = try await store.accessTokens(changedSince: versions[versions.count - 1])
                if let list { versions.append(list.version) }
                return list?.tokens.map(\.definition.id)
            }
            #expect(try await next() == [])
            try await store.create(try definition("one", tenants: nil), lifetime: nil)
            try await store.create(try definition("two", tenants: nil), lifetime: nil)
            #expect(try await next() == ["one", "two"])
            #expect(try await next() == nil)
            try await store.noteUses(ofAccessTokens: ["one": .seconds(5), "three": .zero])
            #expect(try await next() == nil)
            #expect(try await store.revokeAccessToken("one"))
            #expect(try await next() == ["two"])
            #expect(try await store.revokeAccessToken("one") == false)
            #expect(Set(versions).count == versions.count)
        }
    }

    @Test(arguments: StoreKind.available)
    func `the last use only moves forward`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            try await store.create(try definition("one", tenants: nil), lifetime: nil)
            func lastUse() async throws -> Int64? {
                try await store.accessTokens(changedSince: nil)?.tokens.first?.lastUsedAt
            }
            try await store.noteUses(ofAccessTokens: ["one": .seconds(5)])
            let first = try #require(try await lastUse())
            try await store.noteUses(ofAccessTokens: ["one": .seconds(500)])
            #expect(try await lastUse() == first)
            try await store.noteUses(ofAccessTokens: ["one": .zero])
            #expect(try #require(try await lastUse()) >= first + 5000)
        }
    }
}
