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
    /// At least four renewals, so that a late one does not hide the process.
    private let duration: Duration
    private let logger: Logger

    /// - Parameter holder: What the lease tells.
    package init(
        leasePrefix: String,
        holder: String,
        settings: MembershipSettings,
        store: any LeaseStore,
        logger: Logger
    ) {
        self.leasePrefix = leasePrefix
        self.holder = holder
        interval = settings.pollInterval
        duration = max(settings.heartbeatTimeout, interval * 4)
        self.store = store
        self.logger = logger
    }

    package func run() async throws {
        let held = await cancelWhenGracefulShutdown { [self] in
            var lease: Lease?
            var isStoreUp = false
            repeat {
                do {
                    lease = try await renewed(lease)
                    isStoreUp = true
                } catch {
                    if Task.isCancelled { break }
                    isStoreUp = false
                    // Other services warn that the store is away.
                    logger.debug("presence is not renewed", metadata: ["error": "\(error)"])
                }
            } while (try? await Task.sleep(for: interval * Double.random(in: 0.8...1.2))) != nil
            return isStoreUp ? lease : nil
        }
        // If the store is away, the process does not wait for it; the lease ends by itself.
        if let held { try? await store.releaseLease(held) }
    }

    private func renewed(_ lease: Lease?) async throws -> Lease? {
        if let lease {
            do {
                try await store.renewLease(lease, lasting: duration)
                return lease
            } catch StoreError.leaseLost {
                // The database was restored, or the tenant of the lease was deleted.
            }
        }
        return try await store.acquireLease(
            leasePrefix + String(UInt64.random(in: .min ... .max), radix: 16),
            of: KnownProcess.leaseTenant,
            holder: holder,
            lasting: duration
        )
    }
}
