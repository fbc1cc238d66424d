import Assembly
import ClusterMembership
import Foundation
import Ingestion
import Testing

@testable import ClusterSimulation

@Suite struct MissingCopyTests {
    /// The production defaults, whose windows are so long that no regular flush can help the test to pass.
    private static let real: @Sendable (inout RoleSettings) -> Void = {
        ($0.ingestion, $0.membership) = (IngestionSettings(), MembershipSettings())
    }

    /// The environment variable `SPOT_MINUTES` sets the simulated duration; the default is 15 minutes.
    @Test(arguments: [1, 2])
    func `a cluster that loses a machine every five minutes fails no request`(
        ingestersPerZone: Int
    ) throws {
        let minutes = ProcessInfo.processInfo.environment["SPOT_MINUTES"].flatMap { Int($0) } ?? 15
        try Scenario.play(ingestersPerZone: ingestersPerZone, settings: Self.real) { scenario in
            for number in 0..<minutes / 5 {
                try scenario.withoutFailures {
                    scenario.ingesters[number].crash()
                    // Some replacements come only after the dead ingester was removed.
                    let delay: Int64 = [20, 200, 100, 240][number % 4]
                    scenario.wait(delay)
                    scenario.cluster.addMachine().start()
                    scenario.wait(295 - delay)
                }
                #expect(scenario.ring.count == 3 * ingestersPerZone)
            }
        }
    }

    @Test(arguments: [20, 200] as [Int64])
    func `what an ingester has missed is in blocks soon after its return`(seconds: Int64) throws {
        try Scenario.play(settings: Self.real) { scenario in
            scenario.ingesters[0].crash()
            scenario.wait(seconds)
            scenario.ingesters[0].start()
            scenario.wait(110)
            for other in scenario.ingesters.dropFirst() {
                #expect(other.ingester?.unstoredAge ?? .max < 60_000)
            }
        }
    }

    @Test(arguments: [40, 200] as [Int64])
    func `writes that miss an ingester with heartbeats are in blocks soon`(seconds: Int64) throws {
        try Scenario.play(settings: Self.real) { scenario in
            for (isCut, wait) in [(true, seconds), (false, 110)] {
                for name in scenario.cluster.serviceNames {
                    scenario.cluster.network.cut(from: name, to: scenario.ingesters[0].name, isCut)
                }
                scenario.wait(wait)
            }
            for other in scenario.ingesters.dropFirst() {
                #expect(other.ingester?.unstoredAge ?? .max < 110_000)
            }
        }
    }
}
