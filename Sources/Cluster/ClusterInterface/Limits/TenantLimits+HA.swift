extension TenantLimits {
    /// The limits that configure HA deduplication of Prometheus servers.
    static let haLimits: [LimitDefinition] = [
        LimitDefinition(
            "acceptHaSamples",
            .boolean(\.acceptHASamples),
            usedBy: [.distributor],
            """
            Whether HA deduplication is on. Engram then elects one replica of each Prometheus HA cluster, and stores \
            only its samples. A request is deduplicated if its first series has both `limits.haClusterLabel` and \
            `limits.haReplicaLabel`; see docs/guides/ha.md.
            """
        ),
        LimitDefinition(
            "haClusterLabel",
            .labelName(\.haClusterLabel),
            usedBy: [.distributor],
            "The label that has the same value for all HA replicas of a cluster. Stored series keep this label."
        ),
        LimitDefinition(
            "haReplicaLabel",
            .labelName(\.haReplicaLabel),
            usedBy: [.distributor],
            """
            The label that has a different value for each HA replica. It is removed before series are stored. If the \
            configuration gives `limits.haClusterLabel` the same value, the process does not start. If a tenant's \
            overrides make the two equal, that tenant has no deduplication.
            """
        ),
        LimitDefinition(
            "haMaxClusters",
            .number(\.haMaxClusters, 0...100_000),
            usedBy: [.distributor],
            isUnlimitedAtZero: true,
            """
            Maximum number of HA clusters per tenant; 0 is no limit. At the limit, write requests from new clusters \
            are refused. A distributor tracks at most 100000 clusters across all tenants.
            """
        ),
    ]
}
