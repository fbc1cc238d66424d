/// Estimates how series are distributed, by sampling tokens that are spread evenly over the ring.
extension HashRing {
    private static func probes(_ count: UInt64) -> some Sequence<UInt32> {
        (0..<count).lazy.map { UInt32($0 * (RingArc.circle / count)) }
    }

    /// The fraction of all series replicas that each member holds, from 0 to 1; unhealthy members hold none.
    ///
    /// It differs from ``ownership`` if the zones own unequal shares of the token range, because replicas are spread
    /// over the zones regardless of those shares.
    public func copies(replicationFactor: Int) -> [Double] {
        var counts = [Int](repeating: 0, count: members.count)
        for token in Self.probes(1 << 16) {
            for member in replicas(for: token, replicationFactor: replicationFactor) {
                counts[member] += 1
            }
        }
        let all = Double(max(1, counts.reduce(0, +)))
        return counts.map { Double($0) / all }
    }

    /// The share of series that can be written if only some members can be reached, from 0 to 1.
    ///
    /// - Parameter isReachable: For each member, whether it can be reached.
    public func writableShare(_ quorum: Quorum, isReachable: [Bool]) -> Double {
        let domains = members.indices.map {
            failureDomain(of: $0, replicationFactor: quorum.replicationFactor)
        }
        // If every replica is reachable, checking one series is enough, because all series have replicas in the same
        // number of failure domains. Nearly every readiness check takes this shortcut.
        let isEachReached = members.indices.allSatisfy { isReachable[$0] || !isHealthy[$0] }
        let probeCount: UInt64 = isEachReached ? 1 : 1 << 10
        let writable = Self.probes(probeCount).count { token in
            let replicas = replicas(for: token, replicationFactor: quorum.replicationFactor)
            return Set(replicas.filter { isReachable[$0] }.map { domains[$0] }).count
                >= quorum.write
        }
        return Double(writable) / Double(probeCount)
    }
}
