internal import ClusterInterface
internal import Logging
internal import ServiceLifecycle
internal import ServiceSupport
internal import StorageSchema

/// Holds a lease that tells `engram doctor` where this distributor or querier runs.
struct ProcessPresence: Service {
    private let store: any LeaseStore
    private let role: KnownProcess.Role
    private let url: String
    private let interval: Duration
    /// At least four renewals, so that a late one does not hide the process.
    private let duration: Duration
    private let logger: Logger

    /// - Returns: nil for ingesters, which are on the ring, and for a single `engram`.
    init?(_ configuration: LoadedConfiguration, store: any LeaseStore, logger: Logger) {
        switch configuration.executable {
        case .distributor: role = .distributor
        case .querier: role = .querier
        case .engram, .ingester: return nil
        }
        let settings = configuration.settings
        url = "\(settings.http.scheme)://\(settings.http.listen.reachable())"
        interval = settings.ring.pollInterval
        duration = max(settings.ring.heartbeatTimeout, interval * 4)
        self.store = store
        self.logger = logger
    }

    func run() async throws {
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
            role.leasePrefix + String(UInt64.random(in: .min ... .max), radix: 16),
            of: KnownProcess.leaseTenant,
            holder: url,
            lasting: duration
        )
    }
}

extension NetworkAddress {
    /// Where other machines reach a server that listens here: a wildcard becomes the address or the name of the host.
    func reachable(on facts: HostFacts = .current()) -> NetworkAddress {
        isWildcard ? NetworkAddress(host: facts.address ?? facts.name, port: port) : self
    }
}
