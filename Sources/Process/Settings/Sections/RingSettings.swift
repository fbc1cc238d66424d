internal import Assembly
internal import ClusterMembership
package import ConfigurationText

/// The zone and ring address of this process; the settings of the whole ring are `MembershipSettings`.
package struct RingSettings: Sendable, Equatable {
    /// The zone of the ingester or querier; empty if the process is in no zone.
    package var zone = ""
    /// The address at which other processes reach the ingester; always set in a loaded configuration.
    ///
    /// Port 0 stands for the port that the system chose for ``RPCSettings/listen``.
    package var advertise: NetworkAddress?

    static let keys = [
        ConfigurationKey(
            "ring.replicationFactor",
            \.roles.membership.replicationFactor,
            .integer(1...8),
            """
            Number of ingesters that have a copy of each series; more than half of them must acknowledge a write. It \
            must be the same in every process; see docs/operation/operations.md#settings-that-must-agree. `engram` has \
            only one ingester, so it accepts only 1.
            """
        ),
        ConfigurationKey(
            "ring.instanceID",
            \.roles.instanceID,
            .name(orEmpty: false),
            for: [.engram, .ingester],
            default:
                "the host name; after a crash, the ingester's previous name, which is stored on its disk",
            "Name of this ingester in the ring. It must be unique, and the same after a restart."
        ),
        ConfigurationKey(
            "ring.zone",
            \.ring.zone,
            .name(orEmpty: true),
            for: [.ingester, .querier],
            """
            The availability zone of this process. The replicas of a series go to ingesters in different zones. A \
            querier prefers to fetch samples from its own zone, and normally fetches only checksums from other zones.
            """
        ),
        ConfigurationKey(
            "ring.advertise",
            \.ring.advertise,
            .optionalAddress,
            for: [.ingester],
            default:
                "`rpc.listen`; if that has a wildcard host, the first network interface's address with the same port",
            "Address at which other processes reach this ingester."
        ),
        ConfigurationKey(
            "ring.heartbeatInterval",
            \.roles.membership.heartbeatInterval,
            .duration(.milliseconds(100)...Duration.seconds(60)),
            for: [.ingester],
            "How often an ingester sends a heartbeat to the ring."
        ),
        ConfigurationKey(
            "ring.heartbeatTimeout",
            \.roles.membership.heartbeatTimeout,
            .duration(.seconds(1)...Duration.seconds(3600)),
            for: Executable.cluster,
            """
            An ingester whose last heartbeat is older than this, by the clock of the database, gets no writes. \
            It must be at least three times `ring.heartbeatInterval`.
            """
        ),
        ConfigurationKey(
            "ring.pollInterval",
            \.roles.membership.pollInterval,
            .duration(.milliseconds(100)...Duration.seconds(60)),
            for: Executable.cluster,
            "How often the ring is read from the store."
        ),
        ConfigurationKey(
            "ring.leaveTimeout",
            \.roles.membership.leaveTimeout,
            .duration(.zero...Duration.seconds(3600)),
            for: [.ingester],
            default: "`5m` in a Kubernetes pod, otherwise `0`",
            """
            After SIGTERM, an ingester keeps serving until writes can reach a quorum without it, but at most for this \
            long; see docs/operation/operations.md#scale-down. With 0 it leaves at once.
            """
        ),
    ]
}
