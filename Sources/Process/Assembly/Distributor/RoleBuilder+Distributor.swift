internal import ClusterInterface
internal import ClusterMembership
package import Distribution
package import ServiceLifecycle

extension RoleBuilder {
    /// Creates the distributor for client writes, with the services that share HA elections and log refused writes.
    package func distributor(to ring: any RingView) -> (Distributor, [any Service]) {
        var tracking = settings.haTracker
        tracking.jitterSeed = clock.randomBits()
        let distributor = distributor(to: ring, HATracker(store: store, settings: tracking))
        let services: [any Service] = [
            HATrackerService(
                distributor: distributor,
                settings: tracking,
                copies: copies,
                clock: clock,
                logger: logger
            ),
            RefusedWritesLog(distributor: distributor, clock: clock, logger: logger),
            SenderComparison(distributor: distributor, clock: clock),
        ]
        return (distributor, services)
    }

    /// Creates a writer that sends this process's own samples to the ingesters, without HA deduplication.
    package func writer(to ring: any RingView) -> (TenantWriter, any Service) {
        let distributor = distributor(to: ring, nil)
        return (writer(through: distributor), drain(of: distributor))
    }

    /// Lets the writes of a distributor reach their last replica before the process stops.
    package func drain(of distributor: Distributor) -> some Service {
        DrainService(distributor: distributor)
    }

    func writer(through distributor: Distributor) -> TenantWriter {
        TenantWriter(distributor: distributor, limits: limits, now: now)
    }

    private func distributor(to ring: any RingView, _ tracker: HATracker?) -> Distributor {
        var own = settings.distributor
        own.replicationFactor = settings.membership.replicationFactor
        return Distributor(
            settings: own,
            ring: ring,
            tracker: tracker,
            ledger: ledger,
            executors: executors,
            shortWorkExecutors: shortWorkExecutors
        )
    }
}
