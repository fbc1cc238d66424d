package import ClusterInterface
internal import ClusterMembership
package import Compaction
package import Distribution
package import HashRing
package import Ingestion
package import MetricsModel
package import Querying
package import ServiceLifecycle
package import StorageSchema
package import Telemetry

/// All roles in one process, where they call each other directly.
///
/// The executable `engram` wraps it in an HTTP server, and the library `Engram` wraps it in a `MetricsStore`.
package struct SingleNode: Sendable {
    package let distributor: Distributor
    package let writer: TenantWriter
    package let querier: Querier
    package let compactor: Compactor
    /// The background services; they have to stop after everything that sends requests to this node.
    package let services: [any Service]
    /// The services that replay the log and then set the readiness; a server may listen before they start.
    package let replay: [any Service]
    private let node: IngesterNode
    private let local: LocalIngester
    private let record: SingleLogRecord

    /// Opens the log, and locks the data directory for this process.
    ///
    /// - Parameter store: The same store that `builder` has; the progress of the write-ahead log is recorded in it.
    package init(
        _ builder: RoleBuilder,
        store: any SQLStore & RoleStore,
        readiness: Readiness
    ) throws {
        let node = try builder.ingesterNode { nil }
        self.node = node
        local = LocalIngester(node.ingester, instance: builder.settings.instanceID)
        node.ingester.setLife(.replaying)
        readiness.set(RingMemberService.condition, .notReady(reason: node.ingester.life.name))
        RingMetrics().record([ShownMember(local.member, isSilent: false)])

        let (distributor, distributing) = builder.distributor(to: local)
        self.distributor = distributor
        writer = builder.writer(through: distributor)
        let losses = builder.lossWatch(hasIngester: true)
        // `follower` is set only if the store is PostgreSQL. A database server can become unavailable, so queries then
        // need a local copy of the deletion requests.
        let deletionCopy = builder.follower == nil ? nil : DeletionCopy(clock: builder.clock)
        let refreshing: [any Service] = deletionCopy.map { [builder.refreshing($0)] } ?? []
        querier = try builder.querier(local, losses: losses, deletionCopy: deletionCopy)
        let compaction = builder.compaction(local)
        compactor = compaction.compactor
        let requests = FlushRequestService(store, ingesters: local, clock: builder.clock)
        services =
            node.keeping { true } + [losses, compaction, requests] + distributing
            + builder.maintenance(of: node, readiness) + refreshing

        let record = SingleLogRecord(
            node: node,
            store: store,
            losses: losses.copy,
            clock: builder.clock,
            logger: builder.logger
        )
        self.record = record
        replay = [
            LogStampService(node: node, clock: builder.clock, logger: builder.logger) {
                record.isBegun
            },
            ReplayService(node: node, record: record, readiness: readiness),
        ]
    }

    package var ingester: Ingester { node.ingester }

    /// The ingester as the only member of a ring.
    package var member: ShownMember { ShownMember(local.member, isSilent: false) }

    /// - Parameter tenant: The tenant to report on; nil for all tenants.
    @Sendable package func statistics(of tenant: TenantID?) async -> ClusterStatistics {
        await local.statistics(of: tenant)
    }

    /// Whether the ingester has checked its flushed blocks in this term of the database, and has stored any lost blocks
    /// again.
    ///
    /// A term is one run of one database server on one copy of the data.
    @Sendable package func hasChecked(_ term: String) -> Bool {
        node.keeper?.hasChecked(term) ?? true
    }

    /// Closes the log; call it when all services have stopped.
    package func close() async {
        await record.note(isClosed: true)
        node.close()
    }
}
