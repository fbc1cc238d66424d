internal import ArgumentParser
internal import ClusterInterface
internal import HashRing
internal import MetricsModel

extension RingCommand {
    /// `engram ring show`.
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the ingesters, and say why dead ones are still on the ring.",
            discussion: """
                OWNS is the ingester's share of all tokens. COPIES is its share of new samples, \
                and thus of the write load. The zones share this load equally.

                With --tenant, lists only the ingesters that hold series of the tenant, by \
                limits.ingestionTenantShardSize.
                """
        )

        @OptionGroup var shard: Shard
        @OptionGroup var replication: Replication
        @OptionGroup var heartbeat: HeartbeatOption
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let members = try await access.store.members()
                defer {
                    if members.isEmpty {
                        printError(
                            "No ingester is on the ring. A single engram has one in its own process, "
                                + "and needs no ring.\n"
                        )
                    }
                }
                if let tenant = shard.tenant { return try show(members, of: tenant, access.limits) }
                let table = RingTable(
                    members,
                    heartbeatTimeout: heartbeat.timeout,
                    replicationFactor: replication.copies
                )
                print(table.text, terminator: "")
            }
        }

        private func show(_ members: [RingMember], of tenant: String, _ limits: LimitsTable) throws
        {
            let size = limits.limits(for: try TenantID(tenant)).ingestionTenantShardSize
            let shard = ShuffleShard(tenant: tenant, size: size)
            let table = RingTable(
                members,
                heartbeatTimeout: heartbeat.timeout,
                replicationFactor: replication.copies
            ) {
                shard.writers(of: $0, replicationFactor: replication.copies)
            }
            print(table.text, terminator: "")
            print("tenant \"\(tenant)\": shard size \(size)" + (size == 0 ? ", all ingesters" : ""))
        }
    }
}
