package import Assembly
internal import ClusterInterface
package import ClusterMembership
package import Compaction
package import Distribution
package import Querying
package import Ruling
package import ServiceLifecycle
package import StorageSchema
internal import Telemetry

/// A querier of a cluster, which answers queries, evaluates rules and compacts as configured in `querier.roles`.
package struct RingQuerier: Sendable {
    package let watch: RingWatch
    package let deletionCopy: DeletionCopy
    /// The querier; nil if the process only compacts.
    package private(set) var querier: Querier?
    package private(set) var ruler: Ruler?
    /// The writer for the results of rules; nil if the process evaluates no rules.
    package private(set) var writer: TenantWriter?
    package private(set) var compactor: Compactor?
    /// The services that have to stop after the servers, and before the transport.
    package private(set) var services: [any Service]
    /// The services that have to stop before the servers.
    package private(set) var ruleServices: [any Service] = []

    /// - Parameters:
    ///   - process: The role and address that this process announces to other processes.
    ///   - peers: The queriers that compute parts of large queries; nil if this querier does not split queries.
    ///   - rules: The setup of the ruler; this autoclosure is called only if the process evaluates rules.
    package init(
        _ server: ServerBuilder,
        as process: KnownProcess,
        zone: String,
        transport: any IngesterTransport,
        peers: QuerierPeers?,
        rules: @autoclosure () -> RuleSetup?
    ) throws {
        let builder = server.roles
        let roles = builder.settings.querier.roles
        let ring = builder.ring(over: transport, readiness: server.readiness)
        let losses = builder.lossWatch(hasIngester: false, following: ring.watch)
        watch = ring.watch
        deletionCopy = DeletionCopy(clock: builder.clock)
        services = [builder.presence(of: process), RingWatchService(watch: watch), losses]

        let evaluates = roles.contains(QuerierSettings.rulesRole)
        if evaluates || roles.contains(QuerierSettings.queryRole) {
            server.readiness.follow(IngesterReach.condition) {
                IngesterReach.ofReads(ring.watch.readers())
            }
            services.append(builder.refreshing(deletionCopy))
            querier = try builder.querier(watch, losses: losses, deletionCopy: deletionCopy) {
                $0.zone = zone
                $0.catalogCacheTime = builder.settings.querier.catalogCacheTime
                $0.peers = peers
            }
        }
        if evaluates, let querier, let rules = rules() {
            // The ruler divides the rule groups with the other queriers through leases. It writes its results to the
            // ingesters as a distributor does.
            let (writer, drain) = builder.writer(to: ring.targets)
            let leases = WorkerLeases(
                worker: builder.uniqueName(at: process.address),
                holder: process.address,
                store: builder.store,
                clock: { builder.clock.uptime },
                heartbeats: { await ring.watch.ruleHeartbeats(adding: $0, clock: builder.clock) }
            )
            let own = rules.ruler(in: server, querier: querier, writer: writer, leases: leases) {
                try await builder.store
                    .knownProcesses(heartbeatTimeout: builder.settings.membership.heartbeatTimeout)
                    .contains { $0.role == .distributor }
            }
            (ruler, self.writer, ruleServices) = (own.ruler, writer, [drain] + own.services)
        }
        let compacts = roles.contains(QuerierSettings.compactRole)
        services += server.bucketServices(compacts: compacts)
        if compacts {
            let compaction = builder.compaction(watch)
            services.append(compaction)
            compactor = compaction.compactor
        }
    }
}
