internal import ClusterInterface
internal import HashRing

/// A copy of the ring that is saved for the next run of the process.
///
/// The copy omits the members' ages, such as the heartbeat age, so that it rarely changes.
struct RingCopy: Codable, Equatable {
    private struct Member: Codable, Equatable {
        let instance: String
        let address: String
        let httpAddress: String
        let zone: String
        let state: MemberState
        let tokens: [UInt32]
        let epoch: Int64
        let cluster: String
        let logID: String
        let isSilent: Bool
    }

    private let all: [Member]
    /// The settings at the time of saving.
    ///
    /// A process with different settings ignores the copy, because it cannot validate its settings against the ring.
    let settings: SharedSettings
    /// See `ReadSet.knownSince`.
    let lastDeparture: Int64
    /// See `ZoneHistory.countsByZone`; nil if an earlier version of Engram saved the copy.
    let countsByZone: Bool?

    init(_ ring: ObservedRing, settings: SharedSettings) {
        all = ring.shownMembers.map { shown in
            let row = shown.member
            return Member(
                instance: row.instance,
                address: row.address,
                httpAddress: row.httpAddress,
                zone: row.zone,
                state: row.state,
                tokens: row.tokens,
                epoch: row.epoch,
                cluster: row.cluster,
                logID: row.logID,
                isSilent: shown.isSilent
            )
        }
        self.settings = settings
        lastDeparture = ring.allReaders.knownSince
        countsByZone = ring.countsByZone
    }

    /// - Parameter heartbeatTimeout: The heartbeat timeout in milliseconds. Members that were saved as silent get a
    ///   heartbeat age just above it.
    func members(heartbeatTimeout: Int64) -> [RingMember] {
        all.map { saved in
            var member = RingMember(
                instance: saved.instance,
                address: saved.address,
                httpAddress: saved.httpAddress,
                zone: saved.zone,
                state: saved.state,
                tokens: saved.tokens,
                epoch: saved.epoch,
                heartbeatAge: saved.isSilent ? heartbeatTimeout + 1 : 0
            )
            (member.cluster, member.logID) = (saved.cluster, saved.logID)
            return member
        }
    }
}
