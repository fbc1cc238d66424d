public import MetricsModel

/// Scheduling of long requests, which would otherwise hold up the short requests of other tenants.
extension Distributor {
    /// The maximum size in bytes of a request that counts as small.
    ///
    /// A typical request from Prometheus is small, and takes a few milliseconds to process.
    private static let ordinarySize = 256 << 10

    /// Runs the work for a request on the threads that tenants share.
    ///
    /// A small request (up to ``ordinarySize`` bytes) stays on the caller's thread if no other tenant is active.
    ///
    /// - Parameter size: Bytes of the request as it arrived.
    public func inTurn<Value>(
        of tenant: TenantID,
        size: Int,
        _ work: () async throws(PushError) -> Value
    ) async throws(PushError) -> Value {
        let executor = size > Self.ordinarySize ? executors(tenant) : shortWorkExecutors(tenant)
        guard let executor else { return try await work() }
        return try await withTaskExecutorPreference(executor, operation: work)
    }
}
