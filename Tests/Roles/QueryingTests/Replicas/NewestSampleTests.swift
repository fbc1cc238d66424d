import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Querying

/// Five ingesters, of which one may be missing; the first has a sample with the timestamp 840.
@Suite struct NewestSampleTests {
    private struct Ring: IngesterDirectory {
        /// The answers of the ingesters; nil for one that is down.
        let answers: [SentSamples?]

        func readers() -> ReadSet {
            let members = answers.enumerated().map { number, sent in
                var ingester = MemoryIngester(mood: sent == nil ? .failing : .well)
                ingester.sent = sent ?? ingester.sent
                return ReadSet.Member(
                    instance: "\(number)",
                    domain: UInt32(number),
                    client: ingester
                )
            }
            return ReadSet(members: members, missing: [], tolerated: 1)
        }
    }

    private static let restarted = SentSamples.nothing(servingSince: 845)
    private static let cases: [(others: [SentSamples?], expected: Int64?)] = [
        ([restarted, .newest(830)], 840),
        ([nil, .newest(830)], 840),
        ([restarted, restarted], nil),
        ([restarted, nil], nil),
        // A later sample shows that a write has arrived after the restarts.
        ([restarted, restarted, .newest(850)], 850),
        // These ingesters were running, and hold none of the tenant's series.
        ([.nothing(servingSince: 100), .nothing(servingSince: 100)], 840),
        // These ingesters have an earlier version.
        ([.nothing(servingSince: nil), .nothing(servingSince: nil)], 840),
    ]

    @Test(arguments: cases)
    func `the newest sample does not count if its write may have failed`(
        others: [SentSamples?],
        expected: Int64?
    ) async throws {
        let rest = [SentSamples?](repeating: .newest(800), count: 4 - others.count)
        let querier = Querier(
            settings: QueryingSettings(),
            directory: Ring(answers: [.newest(840)] + others + rest),
            store: MemoryStore(),
            workers: InlineWorkers(),
            clock: ManualClock()
        )
        #expect(try await querier.gate.newestSent(by: .anonymous) == expected)
    }
}
