internal import ClusterInterface
internal import MetricsModel

/// Renews a lease while work runs under it, and cancels the work if the lease is lost.
struct LeaseKeeper {
    let store: any LeaseStore
    let duration: Duration
    var clock: any Clock<Duration> = ContinuousClock()

    /// Acquires a lease, keeps it during the work, and releases it.
    ///
    /// - Returns: The result of `work`; nil if another process has the lease.
    func hold<Value: Sendable>(
        _ name: String,
        of tenant: TenantID,
        as holder: String,
        during work: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value? {
        let lease = try await store.acquireLease(
            name,
            of: tenant,
            holder: holder,
            lasting: duration
        )
        guard let lease else { return nil }
        do {
            let value = try await keep(lease) { try await work(lease) }
            // If releasing fails, the lease expires by itself.
            try? await store.releaseLease(lease)
            return value
        } catch {
            try? await store.releaseLease(lease)
            throw error
        }
    }

    /// - Throws: The errors of the work, ``StoreError/leaseLost(_:)``.
    func keep<Value: Sendable>(
        _ lease: Lease,
        during work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await work() }
            group.addTask {
                while true {
                    try await clock.sleep(for: duration / 3)
                    do {
                        try await store.renewLease(lease, lasting: duration)
                    } catch StoreError.unavailable {
                        // Keep working while the store is unavailable, because it may recover before the lease expires.
                        // If the lease is lost, the store refuses the results of the work.
                    }
                }
            }
            defer { group.cancelAll() }
            while let value = try await group.next() {
                if let value { return value }
            }
            throw CancellationError()
        }
    }
}
