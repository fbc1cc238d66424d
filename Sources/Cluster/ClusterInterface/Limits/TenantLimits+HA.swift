extension TenantLimits {
    /// HA deduplication of Prometheus servers.
    static let haLimits: [LimitDefinition] = [
        LimitDefinition(
            "acceptHaSamples",
            .boolean(\.acceptHASamples),
            usedBy: [.distributor],
            """
            Whether HA deduplication is on: of the HA replicas of a cluster, only the samples of the elected one \
            are stored. It applies to requests whose first series has the cluster and the replica label; see \
            docs/guides/ha.md.
            """
        ),
        LimitDefinition(
            "haClusterLabel",
            .labelName(\.haClusterLabel),
            usedBy: [.distributor],
            "The label that has the same value for all HA replicas of a cluster. It is kept."
        ),
        LimitDefinition(
            "haReplicaLabel",
            .labelName(\.haReplicaLabel),
            usedBy: [.distributor],
            """
            The label that has a different value for each HA replica. It is removed. If it is the same label as \
            `limits.haClusterLabel`, there is no deduplication.
            """
        ),
        LimitDefinition(
            "haMaxClusters",
            .number(\.haMaxClusters, 0...100_000),
            usedBy: [.distributor],
            isUnlimitedAtZero: true,
            """
            Maximum number of HA clusters per tenant; 0 is no limit. Requests of further clusters are \
            refused. A distributor remembers at most 100000 clusters of all tenants.
            """
        ),
    ]
}
