import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@Suite struct KnownProcessTests {
    @Test(arguments: StoreKind.available)
    func `processes of this and of earlier versions are found once`(kind: StoreKind) async throws {
        try await kind.withStore { store in
            let querier = KnownProcess.Role.querier.leasePrefix
            for (name, holder) in [
                (querier + "1", "https://q:9030"), ("rules/workers/1", "q:9030"),
                ("rules/workers/2", "0.0.0.0:9030"), ("rules/partitions/1", "0.0.0.0:9030"),
                (KnownProcess.Role.distributor.leasePrefix + "1", "http://d-1:9010"),
            ] {
                _ = try await store.acquireLease(
                    name,
                    of: KnownProcess.leaseTenant,
                    holder: holder,
                    lasting: .seconds(3600)
                )
            }
            for name in ["d-1:9010-ab", "0.0.0.0:9010-cd"] {
                _ = try await store.beat(distributor: name, timeout: .seconds(3600))
            }
            #expect(
                try await store.knownProcesses(heartbeatTimeout: .seconds(3600)) == [
                    KnownProcess(.distributor, address: "0.0.0.0:9010", scheme: nil),
                    KnownProcess(.distributor, address: "d-1:9010", scheme: "http"),
                    KnownProcess(.querier, address: "0.0.0.0:9030", scheme: nil),
                    KnownProcess(.querier, address: "q:9030", scheme: "https"),
                ]
            )
            #expect(try await store.backlog().compactors == [])
        }
    }
}
