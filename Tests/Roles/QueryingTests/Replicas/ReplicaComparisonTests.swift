import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Querying

@Suite struct ReplicaComparisonTests {
    /// The contents of a replica, as a map from the number of each series to the version of its data.
    private typealias Replica = [UInt64: UInt64]

    private static func digests(_ replica: Replica) -> SeriesDigests {
        let series = replica.sorted { $0.key < $1.key }
        return SeriesDigests(
            fingerprints: series.map { Fingerprint(high: $0.key, low: $0.key) },
            checksums: series.map { checksum($0.key, $0.value) }
        )
    }

    private static func checksum(_ series: UInt64, _ version: UInt64) -> UInt64 {
        var random = SeededGenerator(seed: series << 8 | version)
        return random.next()
    }

    private static func comparison(
        _ replicas: [Replica],
        domains: [UInt32]? = nil
    ) -> ReplicaComparison {
        ReplicaComparison(
            sent: [digests(replicas[0])],
            told: replicas.indices.dropFirst().map {
                ($0, domains?[$0] ?? UInt32($0), [digests(replicas[$0])])
            }
        )
    }

    private static func replica(_ series: Range<UInt64>, version: UInt64 = 0) -> Replica {
        Dictionary(uniqueKeysWithValues: series.map { ($0, version) })
    }

    @Test func `nothing is fetched if each zone has what was sent, however it is spread`() {
        let replicas = [0..<100, 0..<100, 0..<30, 30..<100].map { Self.replica($0) }
        var comparison = Self.comparison(replicas, domains: [0, 1, 2, 2])
        #expect(comparison.nextRound { _ in false }.isEmpty)
    }

    @Test func `what two replicas have in common is fetched once, from a near one`() {
        let newer = Self.replica(0..<1000, version: 1)
        let replicas = [Self.replica(0..<1000), newer, newer]
        var near = Self.comparison(replicas)
        #expect(near.nextRound { $0 == 2 }.mapValues(\.count) == [2: 1000])
        near.note([Self.digests(newer)])
        #expect(near.nextRound { $0 == 2 }.isEmpty)
        var far = Self.comparison(replicas)
        let counts = far.nextRound { _ in false }.values.map(\.count)
        #expect(counts.reduce(0, +) == 1000 && counts.allSatisfy { $0 > 300 })
    }

    @Test(arguments: 1...30 as ClosedRange<UInt64>)
    func `each series of each replica is at hand or was fetched from it, also if it changes`(
        seed: UInt64
    ) {
        var random = SeededGenerator(seed: seed)
        let count = UInt64.random(in: 1...300, using: &random)
        let told: [Replica] = (0..<Int.random(in: 2...5, using: &random)).map { _ in
            Self.replica(0..<count).compactMapValues { _ in
                [0, 0, 1, 2, nil].randomElement(using: &random) ?? nil
            }
        }
        var comparison = Self.comparison(told)
        var held = Set(told[0].map { Self.checksum($0.key, $0.value) })
        var fetched = told.map { _ in Set<UInt64>() }
        for _ in 0..<2 {
            for (member, fingerprints) in comparison.nextRound(isNear: { _ in false }).sorted(by: {
                $0.key < $1.key
            }) {
                var now = Replica()
                for series in fingerprints.map(\.high) {
                    #expect(fetched[member].insert(series).inserted)
                    now[series] =
                        [told[member][series], 3, nil].randomElement(using: &random) ?? nil
                }
                held.formUnion(Self.digests(now).checksums)
                comparison.note([Self.digests(now)])
            }
        }
        #expect(comparison.nextRound { _ in false }.isEmpty)
        for (member, replica) in told.enumerated() {
            #expect(
                replica.allSatisfy {
                    held.contains(Self.checksum($0.key, $0.value))
                        || fetched[member].contains($0.key)
                }
            )
        }
    }
}
