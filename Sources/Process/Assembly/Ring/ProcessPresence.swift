internal import BackgroundWork
package import ClusterInterface
package import ClusterMembership
package import Logging
internal import ServiceLifecycle
internal import StorageSchema

/// Holds a lease that tells others, such as `engram doctor`, where this process runs.
package struct ProcessPresence: Service {
    private let store: any LeaseStore
    private let leasePrefix: String
    private let holder: String
    private let interval: Duration
    /// The duration of the lease, which is at least four renewal intervals so that one late renewal does not let it
    /// expire.
    private let duration: Duration
    private let clock: any ProcessClock
    private let logger: Logger

    /// - Parameter holder: The text that is stored as the holder of the lease.
    package init(
        leasePrefix: String,
        holder: String,
        settings: MembershipSettings,
        store: any LeaseStore,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.leasePrefix = leasePrefix
        self.holder = holder
        interval = settings.pollInterval
        duration = max(settings.heartbeatTimeout, interval * 4)
        self.store = store
        self.clock = clock
        self.logger = logger
    }

    package func run() async throws {
        var lease: Lease?
        var isStoreUp = false
        await PeriodicJob(every: interval, jitter: 0.8...1.2, startsAtOnce: true, on: clock).run {
            do {
                lease = try await renewed(lease)
                isStoreUp = true
            } catch {
                if Task.isCancelled { return }
                isStoreUp = false
                // Log only at debug level, because other services warn that the store is unavailable.
                logger.debug("presence is not renewed", metadata: ["error": "\(error)"])
            }
        }
        // Skip the release if the store is unavailable, so that shutdown is not delayed; the lease expires by itself.
        if isStoreUp, let lease { try? await store.releaseLease(lease) }
    }

    private func renewed(_ lease: Lease?) async throws -> Lease? {
        if let lease {
            do {
                try await store.renewLease(lease, lasting: duration)
                return lease
            } catch StoreError.leaseLost {
                // The lease is gone: either the database was restored, or the tenant that holds these leases
                // (`KnownProcess.leaseTenant`) was deleted. Acquire a new lease.
            }
        }
        return try await store.acquireLease(
            leasePrefix + String(clock.randomBits(), radix: 16),
            of: KnownProcess.leaseTenant,
            holder: holder,
            lasting: duration
        )
    }
}
