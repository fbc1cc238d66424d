public import MetricsModel

/// The storage of leases; a lease gives one process the exclusive right to do a job, and expires by the store's clock.
///
/// A holder that was paused for long may not notice that its lease has expired. Its changes therefore carry the lease's
/// epoch, which the store checks in the same transaction. Every call throws ``StoreError``.
public protocol LeaseStore: Sendable {
    /// Acquires a lease that nobody holds, or that has expired.
    ///
    /// - Parameters:
    ///   - name: The name of the lease, which is unique within the tenant and not empty.
    ///   - holder: The name of the holder, shown to operators.
    /// - Returns: nil if the lease is held, even by the same holder.
    func acquireLease(
        _ name: String,
        of tenant: TenantID,
        holder: String,
        lasting: Duration
    ) async throws -> Lease?

    /// Extends a lease, so that it expires `lasting` from now.
    ///
    /// - Throws: ``StoreError/leaseLost(_:)`` if another process has acquired the lease in the meantime, or if it was
    ///   released.
    func renewLease(_ lease: Lease, lasting: Duration) async throws

    /// Releases a lease; a lease that is already lost is not an error.
    func releaseLease(_ lease: Lease) async throws
}

/// The exclusive right to do a job for one tenant, for a limited time.
public struct Lease: Sendable, Hashable {
    public var tenant: TenantID
    public var name: String
    /// The lease's epoch, greater than the epoch of every lease acquired before.
    public var epoch: Int64

    public init(tenant: TenantID, name: String, epoch: Int64) {
        self.tenant = tenant
        self.name = name
        self.epoch = epoch
    }
}
