package import ClusterInterface
package import HashRing

/// The ring as one process sees it, and what the process remembers of earlier states.
///
/// Decides which members get writes, which ones queries have to ask, and which dead ones can be removed. ``RingWatch``
/// reads the members from the store.
package struct ObservedRing: Sendable {
    /// The changes to the ring since the last read.
    package struct Changes: Sendable {
        /// Whether writes of series are routed to different members or addresses than before.
        package var movesSeries: Bool
        /// Dead members that can be removed from the ring, because all their samples are in blocks.
        package var forgettable: [RingMember]
    }

    /// The members as they were last read.
    package private(set) var members: [RingMember] = []
    /// The members, each marked as silent if its heartbeat has timed out.
    package var shownMembers: [ShownMember] {
        members.map {
            ShownMember($0, isSilent: silence.silence(of: $0) > heartbeatTimeout)
        }
    }
    /// The hash ring that routes writes; it assigns series only to members that accept writes and have sent a recent
    /// heartbeat.
    package private(set) var ring = HashRing(members: [], isHealthy: { _ in false })
    /// The members that queries have to ask; nil before the first read.
    private(set) var readers: RingReaders?
    private let heartbeatTimeout: Int64
    private let quorum: Quorum
    private var silence: MemberSilence
    private var dead: DeadMembers
    private var handover: ShardHandover
    private(set) var departures = RingDepartures()
    private(set) var history: RingHistory
    private var zones = ZoneHistory()

    /// The maximum number of departed members that ``take(departed:wallClock:)`` records by name.
    ///
    /// For older departures, only the time of the latest one is kept.
    private static let departuresRemembered = 200

    /// - Parameter lag: The maximum time between two processes learning of the same change to the ring or the limits,
    ///   in milliseconds.
    package init(settings: MembershipSettings, lag: Int64) {
        heartbeatTimeout = settings.heartbeatTimeout.milliseconds
        quorum = Quorum(replicationFactor: settings.replicationFactor)
        silence = MemberSilence(longestPause: 2 * settings.pollInterval.milliseconds)
        dead = DeadMembers(heartbeatTimeout: heartbeatTimeout, quorum: quorum)
        handover = ShardHandover(quorum: quorum, delay: settings.propagationDelay.milliseconds)
        history = RingHistory(lag: lag)
    }

    /// Records the members that left while this process did not watch the ring.
    ///
    /// - Parameters:
    ///   - departed: The departed members, whose heartbeat ages tell when they left. Pass nil if the departed members
    ///     are unknown; the ring then assumes that any number of members may have left just now.
    ///   - wallClock: Milliseconds since the Unix epoch.
    mutating func take(departed: [RingMember]?, wallClock: Int64) {
        guard let departed else { return departures.add([], others: wallClock, at: wallClock) }
        let oldestFirst = departed.sorted { $0.heartbeatAge > $1.heartbeatAge }
        let forgotten = oldestFirst.dropLast(Self.departuresRemembered).last
        departures.add(
            oldestFirst.suffix(Self.departuresRemembered),
            others: forgotten.map { wallClock - $0.heartbeatAge } ?? .min,
            at: wallClock
        )
    }

    /// Restores what an earlier run saved about the ring's history: the time of the last departure, and whether
    /// replicas were counted by zone.
    mutating func takePast(of copy: RingCopy, wallClock: Int64) {
        departures.add([], others: copy.lastDeparture, at: wallClock)
        if copy.countsByZone == false { zones.update([], hasZones: false, at: 0) }
    }

    /// Updates the ring with the members that were read from the store.
    ///
    /// - Parameters:
    ///   - uptime: The time of a monotonic clock, in milliseconds.
    ///   - wallClock: Milliseconds since the Unix epoch.
    ///   - client: Returns the client of a member; called only if members have changed.
    mutating func take(
        _ members: [RingMember],
        uptime: Int64,
        wallClock: Int64,
        client: (RingMember) -> any IngesterClient
    ) -> Changes {
        let former = ring
        self.members = members
        silence.update(members, at: uptime)
        // A leaving or read-only member stays in its tenant shards until queriers know which member replaces it. Like a
        // dead member, it keeps its place in the shards but gets no writes.
        let held = handover.update(members, byZone: zones.countsByZone, at: uptime)
        var placed = members
        for index in placed.indices where held.contains(placed[index].instance) {
            placed[index].state = .active
        }
        ring = ring.updated(placed) { [heartbeatTimeout, silence] in
            $0.state.takesWrites && !held.contains($0.instance)
                && silence.silence(of: $0) <= heartbeatTimeout
        }
        let movesSeries = !Self.areAlike(former, ring)

        let countedByZone = zones.countsByZone
        zones.update(
            members,
            hasZones: ring.hasZones(for: quorum.replicationFactor),
            at: uptime
        )
        departures.update(members, at: wallClock)
        history.update(members, at: uptime)
        let lookBack = history.lookBack(on: ring)
        if readers == nil || movesSeries || countedByZone != zones.countsByZone {
            readers = RingReaders(
                of: ring,
                byZone: zones.countsByZone,
                tolerated: quorum.missingReadsTolerated,
                lookBack: lookBack,
                knownSince: departures.knownSince,
                client: client
            )
        } else {
            readers?.lookBack = lookBack
            readers?.knownSince = departures.knownSince
        }
        let forgettable = dead.update(members, at: uptime)
        readers?.keptForTenants = dead.keptForTenants(among: members, at: uptime)
        return Changes(movesSeries: movesSeries, forgettable: forgettable)
    }

    /// The members that may have samples of any tenant.
    package var allReaders: ReadSet { readers?.all ?? .unread }

    /// Whether several replicas in the same zone count as a single replica.
    var countsByZone: Bool { zones.countsByZone }

    package var failureMargin: FailureMargin {
        FailureMargin(
            shownMembers,
            unreachable: Set(
                allReaders.members.filter { $0.client.unreachableCause != nil }.map(\.instance)
            ),
            replicationFactor: quorum.replicationFactor,
            readsByZone: countsByZone
        )
    }

    /// The share of all series that one member receives, computed from the members that accept writes.
    package var share: RingShare {
        let writers = zip(ring.members, ring.isHealthy).filter(\.1).map(\.0)
        return RingShare(
            ingesterCount: max(1, writers.count),
            replicationFactor: quorum.replicationFactor,
            zoneCount: Set(writers.map(\.zone)).count
        )
    }

    /// Whether all series go to the same members at the same addresses in both rings.
    private static func areAlike(_ one: HashRing, _ other: HashRing) -> Bool {
        one.isHealthy == other.isHealthy && one.members.count == other.members.count
            && zip(one.members, other.members).allSatisfy { one, other in
                IngesterIdentity(one) == IngesterIdentity(other) && one.address == other.address
                    && one.zone == other.zone && one.state == other.state
                    && one.tokens == other.tokens
            }
    }
}
