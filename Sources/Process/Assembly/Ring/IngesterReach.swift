package import ClusterInterface
package import Distribution
internal import HashRing
package import Telemetry

/// Whether a process reaches the ingesters that it needs, for `/ready`.
package enum IngesterReach {
    package static let condition = "ingesters"

    /// The maximum number of causes in one message.
    private static let maximumCauses = 5

    /// The readiness for writes: not ready if most writes would fail.
    ///
    /// - Parameter now: Milliseconds since the Unix epoch.
    package static func ofWrites(_ distributor: Distributor, at now: Int64) -> Readiness.Condition {
        guard !distributor.isRingRefused(at: now) else {
            return .notReady(reason: "writes fail: \(Distributor.outdatedRingCause)")
        }
        guard let obstacle = distributor.writeObstacle else { return .ready }
        let missing = obstacle.missing.map { missing in
            let state = missing.member.state
            let fault = state.takesWrites ? "no recent heartbeat" : "it is \(state.rawValue)"
            return (missing.member.instance, missing.cause ?? fault)
        }
        let count = obstacle.ingesterCount
        let needed = "\(obstacle.needed)" + (obstacle.countsByZone ? ", in different zones" : "")
        return failure(
            "writes fail: \(count - missing.count) of \(count) ingesters accept them (needed: \(needed))",
            missing
        )
    }

    /// The readiness for reads: not ready only if no ingester can be reached, since a partial response needs only one.
    package static func ofReads(_ readers: ReadSet) -> Readiness.Condition {
        let missing = readers.members.compactMap { member in
            member.client.unreachableCause.map { (member.instance, $0) }
        }
        guard !missing.isEmpty, missing.count == readers.members.count else { return .ready }
        return failure("queries fail: none of \(missing.count) ingesters answers", missing)
    }

    private static func failure(
        _ effect: String,
        _ missing: [(instance: String, cause: String)]
    ) -> Readiness.Condition {
        let causes = missing.prefix(maximumCauses).map { "; \($0.instance): \($0.cause)" }
        return .notReady(reason: effect + causes.joined())
    }
}
