public import MetricsModel

/// Work for long requests, which would hold up the short ones of other tenants.
extension Distributor {
    /// A request of Prometheus has fewer bytes as it arrives, and takes some milliseconds at most.
    private static let ordinarySize = 256 << 10

    /// Runs the work for a request on the threads that tenants share.
    ///
    /// Only a request of ordinary size whose tenant is alone stays where it was called.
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
