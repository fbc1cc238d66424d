internal import ClusterInterface
internal import MetricsModel

/// Decides which series still have to be fetched, and from which ingester.
///
/// At the start, some ingesters have sent their series, and the others have sent only digests, which are a fingerprint
/// and a checksum for each series. In the end, the querier has every ingester's copy of every series. It has received
/// each copy either from that ingester, or from another ingester whose copy has identical bytes.
struct ReplicaComparison {
    private typealias Digest = (fingerprint: Fingerprint, checksum: UInt64)

    /// The checksums of the series that the querier has.
    private var held: Set<UInt64> = []
    /// For each member, the digests of its series whose bytes differ from every copy that the querier has.
    private var open: [(member: Int, digests: [Digest])] = []
    private var round = 0

    /// The maximum number of differing copies for which the first round asks every member that holds one of them.
    ///
    /// A copy is differing if its checksum matches none of the series that the querier has. If there are more differing
    /// copies, the first round asks only one member for each version of a series. A second round is then needed if the
    /// series receives a new sample in the meantime.
    private static let fewSeries = 64

    /// - Parameters:
    ///   - sent: The digests of the series that were received.
    ///   - told: The digests from the members that sent no series, with the failure domain of each member.
    init(sent: [SeriesDigests], told: [(member: Int, domain: UInt32, digests: [SeriesDigests])]) {
        // First compare the sum of each failure domain's checksums with the sum for the received series. The sums are
        // usually equal, and then no lookup table has to be built.
        let total = Self.sum(sent)
        var sums: [UInt32: UInt64] = [:]
        for one in told { sums[one.domain, default: 0] &+= Self.sum(one.digests) }
        let differing = told.filter { sums[$0.domain] != total }
        guard !differing.isEmpty else { return }
        held.reserveCapacity(sent.reduce(0) { $0 + $1.checksums.count })
        note(sent)
        open = differing.map { one in
            let digests = one.digests.lazy.flatMap { zip($0.fingerprints, $0.checksums) }
            return (one.member, digests.filter { [held] in !held.contains($0.1) })
        }
    }

    /// Records the digests of series that have been fetched.
    mutating func note(_ fetched: [SeriesDigests]) {
        for digests in fetched { held.formUnion(digests.checksums) }
    }

    /// The series to fetch next, by member; empty once the answer is complete, after two rounds at most.
    ///
    /// The first round fetches each version of a series from one member that has it. If the series has changed on that
    /// member in the meantime, the second round fetches it from the other members. As an exception, if the querier
    /// lacks at most ``fewSeries`` copies, the first round already fetches each copy from the member that holds it.
    ///
    /// - Parameter isNear: Whether a member is in the zone of the querier.
    mutating func nextRound(isNear: (Int) -> Bool) -> [Int: [Fingerprint]] {
        round += 1
        for index in open.indices { open[index].digests.removeAll { held.contains($0.checksum) } }
        let isFromAll = round > 1 || open.reduce(0) { $0 + $1.digests.count } <= Self.fewSeries
        let holders = isFromAll ? [:] : holders(isNear)
        var wanted: [Int: [Fingerprint]] = [:]
        for index in open.indices {
            let member = open[index].member
            var fingerprints: [Fingerprint] = []
            open[index].digests.removeAll { digest in
                guard isFromAll || holders[digest.checksum]?.member == member else { return false }
                fingerprints.append(digest.fingerprint)
                return true
            }
            if !fingerprints.isEmpty { wanted[member] = fingerprints }
        }
        return wanted
    }

    /// Picks a member for each checksum, preferring the querier's zone and otherwise spreading the load evenly.
    private func holders(_ isNear: (Int) -> Bool) -> [UInt64: (member: Int, rank: UInt64)] {
        var holders: [UInt64: (member: Int, rank: UInt64)] = [:]
        for (member, digests) in open {
            let bonus: UInt64 = isNear(member) ? 1 << 63 : 0
            let factor = UInt64(2 * member + 1) &* 0x9E37_79B9_7F4A_7C15
            for digest in digests {
                let rank = (digest.checksum &* factor) >> 1 | bonus
                guard holders[digest.checksum].map({ $0.rank < rank }) ?? true else { continue }
                holders[digest.checksum] = (member, rank)
            }
        }
        return holders
    }

    private static func sum(_ digests: [SeriesDigests]) -> UInt64 {
        digests.reduce(0) { $1.checksums.reduce($0, &+) }
    }
}
