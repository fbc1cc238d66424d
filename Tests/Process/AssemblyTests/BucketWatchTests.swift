import TestSupport
import Testing

@testable import Assembly

@Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
struct BucketWatchTests {
    @Test func `a missing grant is logged once`() async throws {
        let grant = try await MissingGrant()
        let watch = BucketWatch(
            store: grant.store,
            bucket: nil,
            moving: nil,
            interval: .seconds(1),
            clock: grant.clock,
            logger: grant.logger
        )
        let log = try await grant.run(without: "bucket") { try await watch.run() }
        #expect(log.ranges(of: "cannot read the state of the bucket").count == 1)
    }
}
