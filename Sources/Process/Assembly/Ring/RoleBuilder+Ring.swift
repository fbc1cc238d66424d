internal import ClusterInterface
package import ClusterMembership
package import Distribution
internal import HashRing
package import ServiceLifecycle
package import StorageSchema
package import Telemetry

extension RoleBuilder {
    /// Creates the write targets and the ring watch for a process that calls ingesters.
    ///
    /// Writes use the targets to find the ingesters, and reads use the watch.
    package func ring(
        over transport: any IngesterTransport,
        readiness: Readiness
    ) -> (targets: TenantTargets, watch: RingWatch) {
        let shards = shards()
        let client: @Sendable (RingMember) -> any IngesterClient = { transport.client(of: $0) }
        let targets = TenantTargets(
            WriteTargets(ring: HashRing(members: [], isHealthy: { _ in false }), client: client),
            replicationFactor: settings.membership.replicationFactor,
            size: shards.writtenSize
        )
        let report = RingReport(readiness: readiness, logger: logger)
        let states = RingMetrics()
        let watch = RingWatch(
            store: store,
            settings: settings.membership,
            shards: shards,
            clock: clock,
            departed: { [store] in try await store.departedMembers() },
            client: client
        )
        watch.checkTiming()
        watch.keep(in: copies)
        ringMemory?.keep(in: copies)
        let outdatedRing: @Sendable () -> OutdatedRing? = { [weak watch] in watch?.outdatedRing }
        watch.observe { [ringMemory] event in
            report.note(event)
            guard case .read(let observed, let movesSeries) = event else { return }
            ringMemory?.take(observed.members)
            transport.retain(only: observed.members)
            if movesSeries {
                var all = WriteTargets(ring: observed.ring, client: client)
                all.outdatedRing = outdatedRing
                targets.replace(all)
            }
            states.record(observed.shownMembers, toleratedFailures: observed.failureMargin.count)
        }
        readiness.set(RingReport.condition, .notReady(reason: "the ring has not been read yet"))
        return (targets, watch)
    }

    /// Creates the service that announces that this process is running, for `engram doctor` and for ingesters that are
    /// leaving the ring.
    package func presence(of process: KnownProcess) -> some Service {
        ProcessPresence(
            leasePrefix: process.role.leasePrefix,
            holder: "\(process.scheme ?? "http")://\(process.address)",
            settings: settings.membership,
            store: store,
            clock: clock,
            logger: logger
        )
    }

    /// A unique name for this process; the address in it helps operators.
    package func uniqueName(at address: String) -> String {
        "\(address)-" + String(clock.randomBits(), radix: 16)
    }

    func shards() -> TenantShards {
        TenantShards(limits, isRead: areLimitsRead, settings: settings.membership, clock: clock)
    }
}
