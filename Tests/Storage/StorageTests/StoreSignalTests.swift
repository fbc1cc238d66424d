import StorageSchema
import Testing

@Suite struct StoreSignalTests {
    @Test(arguments: StoreKind.available)
    func `the store tells its time, also without a schema`(kind: StoreKind) async throws {
        try await kind.withPlace { place in
            let store = try place.open()
            let time = try await store.wallClock()
            // 2025 to 2100
            #expect((1_735_689_600_000...4_102_444_800_000).contains(time))
            #expect(try await store.wallClock() >= time)
            #expect(try await store.server()?.bypassesRowSecurity != true)
            await store.close()
        }
    }
}
