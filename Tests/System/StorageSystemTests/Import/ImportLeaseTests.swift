import ClusterInterface
import Compaction
import EmbeddedStorage
import Importing
import MetricsModel
import StorageSchema
import SuiteScheduling
import Testing

@testable import StorageFixtures

/// An import that has to wait for a lease, which expires in real time by the store's clock.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct ImportLeaseTests {
    private let up: Labels = ["__name__": "up"]

    @Test func `an import waits for the lease of a compactor or of a killed import`() async throws {
        try await ImportRig.with { rig throws in
            let name = CompactionDay(tenant: .anonymous, containing: ImportRig.start).leaseName
            let start = ContinuousClock.now
            _ = try await rig.store.acquireLease(
                name,
                of: .anonymous,
                holder: "x",
                lasting: .seconds(1)
            )
            #expect(try await rig.run([ImportRig.hourly(up, 0..<2)]).counts.samples == 2)
            #expect(.now - start > .milliseconds(900))
        }
    }
}
