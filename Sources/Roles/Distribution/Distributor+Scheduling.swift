public import MetricsModel

/// Work for long requests, which would hold up the short ones of other tenants.
extension Distributor {
    /// Requests with fewer bytes, as they arrive, take less time than a change of threads saves.
    private static let smallSize = 4 << 10

    /// Runs the work for a request: where it was called if the request is small, and else on the threads that tenants share.
    ///
    /// - Parameter size: Bytes of the request as it arrived.
    public func inTurn<Value>(
        of tenant: TenantID,
        size: Int,
        _ work: () async throws(PushError) -> Value
    ) async throws(PushError) -> Value {
        // Small requests make their tenant count as active, too.
        guard let executor = executors(tenant), size > Self.smallSize else {
            return try await work()
        }
        return try await withTaskExecutorPreference(executor, operation: work)
    }
}
