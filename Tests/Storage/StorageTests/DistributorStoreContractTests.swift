import ClusterInterface
import StorageSchema
import Testing

@Suite struct DistributorStoreContractTests {
    @Test(arguments: StoreKind.available)
    func `each distributor with heartbeats is counted once, until it is removed`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            let timeout = Duration.seconds(600)
            #expect(try await store.beat(distributor: "a", timeout: timeout) == 1)
            #expect(try await store.beat(distributor: "b", timeout: timeout) == 2)
            #expect(try await store.beat(distributor: "a", timeout: timeout) == 2)
            #expect(try await store.distributorCount(timeout: timeout) == 2)
            try await store.forget(distributor: "b")
            try await store.forget(distributor: "never there")
            #expect(try await store.beat(distributor: "a", timeout: timeout) == 1)
        }
    }

    @Test(arguments: StoreKind.available)
    func `a distributor without recent heartbeats is not counted, and can return`(
        kind: StoreKind
    ) async throws {
        try await kind.withStore { store in
            _ = try await store.beat(distributor: "silent", timeout: .seconds(600))
            // Each statement reads the clock anew, so only a heartbeat that begins after the timeout removes the row.
            let timeout = Duration.milliseconds(1)
            while try await store.distributorCount(timeout: timeout) > 0 {}
            #expect(try await store.beat(distributor: "a", timeout: timeout) == 1)
            // The row of `silent` was removed, not just ignored: it is not counted even with a long timeout.
            #expect(try await store.beat(distributor: "a", timeout: .seconds(600)) == 1)
            #expect(try await store.beat(distributor: "silent", timeout: .seconds(600)) == 2)
        }
    }

    @Test(arguments: StoreKind.available)
    func `distributors with concurrent heartbeats are all counted`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            try await withThrowingTaskGroup(of: Void.self) { group in
                for number in 0..<8 {
                    group.addTask {
                        // With a timeout of zero, each heartbeat tries to remove the rows of all other distributors.
                        _ = try await store.beat(distributor: "d\(number)", timeout: .zero)
                        _ = try await store.beat(distributor: "d\(number)", timeout: .seconds(600))
                    }
                }
                try await group.waitForAll()
            }
            for number in 0..<8 {
                _ = try await store.beat(distributor: "d\(number)", timeout: .seconds(600))
            }
            #expect(try await store.beat(distributor: "d0", timeout: .seconds(600)) == 8)
        }
    }
}
