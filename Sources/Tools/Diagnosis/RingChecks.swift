internal import HashRing

/// Finds problems of the ring as a whole.
///
/// ``ProcessChecks`` looks at each living ingester.
struct RingChecks {
    private let ring: HashRing
    private let members: [RingMember]
    private let dead: [RingMember]
    /// The members that are running, although their heartbeats do not reach the database.
    private let unheard: [RingMember]
    /// Maps the name of each unreachable member to the name of one process that cannot connect to it.
    private var unreachable: [String: String] = [:]
    private let answering: [String]
    private let quorum: Quorum
    /// The sentence to append to a remedy if the replication factor had to be assumed; empty if the factor is known.
    private let assumption: String

    /// - Parameters:
    ///   - answering: The names of the members at whose HTTP address a process answers.
    ///   - heartbeatTimeout: The milliseconds without a heartbeat after which a member that does not answer is dead.
    ///   - replicationFactor: The replication factor of the cluster; nil if it is not known.
    init(
        _ members: [RingMember],
        answering: [String] = [],
        reports: [ProcessReport] = [],
        heartbeatTimeout: Int64,
        replicationFactor: Int?
    ) {
        self.members = members
        self.answering = answering
        for report in reports {
            for series in report.metrics.series("engram_ring_unreachable") {
                unreachable[series.labels["ingester"] ?? ""] = report.name
            }
        }
        let replicationFactor = replicationFactor ?? SharedSettings.replicationFactor(of: members)
        let silent = members.filter { $0.heartbeatAge > heartbeatTimeout }
        dead = silent.filter { !answering.contains($0.instance) }
        unheard = silent.filter { answering.contains($0.instance) }
        quorum = Quorum(replicationFactor: replicationFactor ?? 3)
        assumption =
            replicationFactor == nil
            ? " Replication factor 3 is assumed; --replication-factor names another one." : ""
        ring = HashRing(members: members) {
            $0.state.takesWrites && $0.heartbeatAge <= heartbeatTimeout
        }
    }

    var problems: [Problem] {
        heartbeats + availability + connections + sharedAddresses + sharedTokens + size + zones
    }

    /// Says how many more failures the cluster can tolerate; nil if it already rejects requests.
    var margin: String? {
        let shown = members.map {
            ShownMember($0, isSilent: dead.contains($0) || unheard.contains($0))
        }
        let margin = FailureMargin(
            shown,
            unreachable: Set(unreachable.keys),
            replicationFactor: quorum.replicationFactor
        )
        guard margin.count >= 0 else { return nil }
        let failures = Words.count(margin.count, margin.isByZone ? "zone" : "ingester")
        return "The cluster can take "
            + (margin.count == 0 ? "no further failure" : "the failure of \(failures)") + " now."
            + assumption
    }

    /// Whether this database's ring is out of date, which is the case if ingesters are running but none sends
    /// heartbeats to this database.
    var isOutdated: Bool { !unheard.isEmpty && unheard.count + dead.count == members.count }

    /// Reports that the ring is empty and that no single-process `engram` answers either.
    ///
    /// - Parameter failure: Why the request to the single-process `engram` failed.
    static func empty(_ failure: String) -> Problem {
        Problem(
            .critical,
            "No ingester is on the ring, and there is no single engram either: \(failure).",
            remedy:
                "Start ingesters; or if one engram uses this database, name its address with --http-listen.",
            page: "docs/operation/operations.md#start-a-cluster"
        )
    }

    /// Reports a problem if the cluster has no distributor or no querier.
    ///
    /// - Parameter hasEarlierVersion: Whether any process runs an earlier version of Engram, whose queriers can be
    ///   found only while they evaluate rules.
    static func problems(
        distributors: Int,
        queriers: Int,
        hasEarlierVersion: Bool = false
    ) -> [Problem] {
        let page = "docs/operation/operations.md#start-a-cluster"
        let noDistributor = Problem(
            .critical,
            "No distributor runs, so nobody accepts writes.",
            remedy: "Start one.",
            page: page
        )
        let noQuerier =
            hasEarlierVersion
            ? Problem(
                .notice,
                "Queriers cannot be examined: those of an earlier version are found only while they evaluate rules.",
                remedy: "Look at /ready of each querier, or upgrade them.",
                page: "docs/operation/upgrade.md"
            )
            : Problem(
                .critical,
                "No querier is known; without one, nobody answers queries or evaluates rules.",
                remedy:
                    "Start one. One of an earlier version is found only while it evaluates rules.",
                page: page
            )
        return (distributors == 0 ? [noDistributor] : []) + (queriers == 0 ? [noQuerier] : [])
    }

    /// Reports running members that another process cannot connect to.
    private var connections: [Problem] {
        members.compactMap { member in
            guard answering.contains(member.instance), let process = unreachable[member.instance]
            else { return nil }
            return Problem(
                .warning,
                "\(process) cannot connect to \(member.instance) at \(member.address), although it runs.",
                remedy:
                    "Check the network and the certificates; /ring of that process has the cause.",
                page: "docs/operation/operations.md#start-a-cluster"
            )
        }
    }

    /// The failure domains of the members that satisfy `fits`: zones, or single members if there are too few zones.
    private func domains(where fits: (_ position: Int) -> Bool) -> Set<UInt32> {
        Set(
            ring.members.indices.filter(fits).map {
                ring.failureDomain(of: $0, replicationFactor: quorum.replicationFactor)
            }
        )
    }

    private var refusesWrites: Bool {
        domains { ring.isHealthy[$0] && !ring.members[$0].tokens.isEmpty }.count < quorum.write
    }

    private var refusesQueries: Bool {
        let names = Set(dead.map(\.instance))
        let missing = domains {
            names.contains(ring.members[$0].instance) && ring.members[$0].mayHoldSamples
        }
        return missing.count > quorum.missingReadsTolerated
    }

    private var heartbeats: [Problem] {
        guard let age = unheard.map(\.heartbeatAge).min() else { return [] }
        let names = Words.list(unheard.map(\.instance))
        return [
            Problem(
                .critical,
                (unheard.count == 1 ? "The ingester \(names) runs" : "The ingesters \(names) run")
                    + ", but no heartbeat has reached this database for \(Words.span(milliseconds: age)).",
                remedy: isOutdated
                    ? "If the server that answers is a former primary, stop it and start the current one. "
                        + "Otherwise look at the log of an ingester."
                    : "Look at the log of each, and at the network between it and the database.",
                page: isOutdated
                    ? "docs/operation/postgresql.md#two-primaries"
                    : "docs/operation/operations.md#the-database-is-away"
            )
        ]
    }

    /// Reports dead members, and whether writes or queries fail for lack of a quorum.
    private var availability: [Problem] {
        guard !isOutdated else { return [] }
        let refused = (refusesWrites ? ["writes"] : []) + (refusesQueries ? ["queries"] : [])
        let effect = refused.isEmpty ? "" : ", so \(Words.list(refused)) get status 503"
        guard let first = dead.min(by: { $0.heartbeatAge < $1.heartbeatAge }) else {
            guard refusesWrites else { return [] }
            return [
                Problem(
                    .critical,
                    "Too few ingesters accept writes\(effect).",
                    remedy: "With replication factor \(quorum.replicationFactor), "
                        + "\(quorum.write) must be ACTIVE, each in another zone if there are zones."
                        + assumption,
                    page: "docs/operation/operations.md#scale-down"
                )
            ]
        }
        let age = Words.span(milliseconds: first.heartbeatAge)
        let names = Words.list(dead.map(\.instance))
        let stalled = members.stalledTenantsNote.map { " " + $0 } ?? ""
        let hasRestoredRing = refusesQueries || dead.count == members.count
        return [
            Problem(
                refused.isEmpty ? .warning : .critical,
                dead.count == 1
                    ? "The ingester \(names) has sent no heartbeat for \(age)\(effect)."
                    : "The ingesters \(names) have sent no heartbeat for \(age) or longer\(effect).",
                remedy: (dead.count == 1
                    ? "Start it again with its disk" : "Start them again with their disks")
                    + "; engram ring says when one can be forgotten." + stalled
                    + (hasRestoredRing
                        ? " If they belong to the former cluster of a restored database, run engram ring clear."
                        : ""),
                page: hasRestoredRing
                    ? "docs/operation/operations.md#too-many-ingesters-are-missing"
                    : "docs/operation/operations.md#one-ingester-is-gone"
            )
        ]
    }

    /// Reports members that share an address, because one has reused a dead member's address or is misconfigured.
    private var sharedAddresses: [Problem] {
        Set(members.map(\.address)).sorted().compactMap { address in
            let sharing = members.filter { $0.address == address }
            guard sharing.count > 1,
                let oldest = sharing.max(by: { $0.heartbeatAge < $1.heartbeatAge })
            else { return nil }
            return Problem(
                .critical,
                "The ingesters \(Words.list(sharing.map(\.instance))) have the same address \(address), "
                    + "so only one of them can be reached.",
                remedy: "The last heartbeat of \(oldest.instance) is "
                    + "\(Words.span(milliseconds: oldest.heartbeatAge)) old. If it is dead, start it again "
                    + "with its disk; otherwise give each its own ring.advertise.",
                page: "docs/operation/operations.md#one-ingester-is-gone"
            )
        }
    }

    /// Reports members whose tokens all collide with those of other members.
    ///
    /// This can happen if ingesters of an old version started at the same time.
    private var sharedTokens: [Problem] {
        zip(ring.members, ring.ownership).filter { !$0.tokens.isEmpty && $1 == 0 }.map {
            member,
            _ in
            Problem(
                .critical,
                "The ingester \(member.instance) has the tokens of another one, so it gets no samples.",
                remedy: "Stop it with SIGTERM, so that it leaves the ring, and start it again.",
                page: "docs/operation/operations.md#scale-down"
            )
        }
    }

    private var size: [Problem] {
        let count = domains { _ in true }.count
        guard count < quorum.replicationFactor, count >= quorum.write else { return [] }
        return [
            Problem(
                .warning,
                "The ring has \(Words.count(members.count, "ingester")), "
                    + "too few for \(quorum.replicationFactor) copies of each sample.",
                remedy: "Start more ingesters." + assumption,
                page: "docs/operation/operations.md#scale-up"
            )
        ]
    }

    private var zones: [Problem] {
        let sizes = Dictionary(grouping: members, by: \.zone).mapValues(\.count)
        guard sizes.count > 1 else { return [] }
        if sizes[""] != nil {
            let names = members.filter { $0.zone.isEmpty }.map(\.instance)
            return [
                Problem(
                    .warning,
                    "\(Words.list(names)) \(names.count == 1 ? "has" : "have") no zone, but other ingesters have one.",
                    remedy: "Give a zone to every ingester (ring.zone), or to none.",
                    page: "docs/operation/operations.md#a-zone-is-gone"
                )
            ]
        }
        guard let least = sizes.min(by: { ($0.value, $0.key) < ($1.value, $1.key) }),
            let most = sizes.max(by: { ($0.value, $1.key) < ($1.value, $0.key) }),
            most.value >= 2 * least.value
        else { return [] }
        return [
            Problem(
                .notice,
                "Zone \(least.key) has \(Words.count(least.value, "ingester")) and zone \(most.key) has \(most.value), "
                    + "so those in zone \(least.key) have more to do.",
                remedy: "Start as many ingesters in each zone.",
                page: "docs/operation/operations.md#scale-up"
            )
        ]
    }
}
