public import MetricsModel

/// Scheduling of long requests, which would otherwise hold up the short requests of other tenants.
extension Distributor {
    /// The maximum size in bytes of an ordinary request, such as one from Prometheus, which takes a few milliseconds.
    private static let ordinarySize = 256 << 10

    /// Runs the work for a request on the threads that tenants share.
    ///
    /// A request of ordinary size stays on the caller's thread if no other tenant is active.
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
