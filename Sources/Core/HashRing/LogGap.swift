/// The period for which an ingester's log has lost accepted samples.
///
/// A gap arises if the ingester's disk is new, damaged or an older copy. Like all times in the ring, the start and the
/// end of a gap are given as ages: milliseconds before the present.
public struct LogGap: Sendable, Equatable {
    /// The age of the gap's start; everything that the ingester accepted earlier is in blocks.
    public var startAge: Int64
    /// The age of the gap's end; the log has everything that the ingester accepted later.
    public var endAge: Int64

    public init(startAge: Int64, endAge: Int64) {
        self.startAge = startAge
        self.endAge = endAge
    }

    /// The part of this gap in which all acknowledged copies of a sample may be gone; nil if there is none.
    ///
    /// That is the part in which the gaps of a whole write quorum overlap.
    ///
    /// - Parameters:
    ///   - gaps: The gaps of all members, including this gap.
    ///   - byZone: Whether several replicas in the same zone count as a single replica.
    public func lostPart(
        among gaps: [(member: RingMember, gap: LogGap)],
        quorum: Quorum,
        byZone: Bool
    ) -> LogGap? {
        // The number of overlapping gaps changes only where a gap starts or ends, so only these ages are checked.
        let lost = gaps.flatMap { [$0.gap.startAge, $0.gap.endAge] }.filter { age in
            guard contains(age) else { return false }
            let members = gaps.filter { $0.gap.contains(age) }
                .map(\.member)
            var domains: [RingMember] = []
            for member in members where domains.count < quorum.write {
                guard !domains.contains(where: { $0.failsWith(member, byZone: byZone) }) else {
                    continue
                }
                domains.append(member)
            }
            return domains.count == quorum.write
        }
        guard let start = lost.max(), let end = lost.min() else { return nil }
        return LogGap(startAge: start, endAge: end)
    }

    private func contains(_ age: Int64) -> Bool { endAge <= age && age <= startAge }
}

extension RingMember {
    /// The age assumed for a member whose registration time is unknown: about 100 years.
    private static let unknownAge: Int64 = 100 * 365 * 86_400_000

    /// Whether both members are in the same failure domain, so that their replicas count as one.
    ///
    /// A member without a zone is a domain of its own.
    func failsWith(_ other: RingMember, byZone: Bool) -> Bool {
        byZone && !zone.isEmpty && zone == other.zone
    }

    /// The gap that the member would have if its log were lost now.
    public var gapWithoutLog: LogGap {
        let unstored = min(unstoredAge ?? .max, registeredAge ?? Self.unknownAge)
        return LogGap(startAge: max(unstored, gap?.startAge ?? 0), endAge: 0)
    }
}
