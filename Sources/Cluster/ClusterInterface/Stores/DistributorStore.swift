/// The store's list of running distributors, which divide the cluster-wide limits among themselves.
///
/// Heartbeats are timed by the store's clock. A distributor keeps no data, so any unique name will do. Every call
/// throws ``StoreError``.
public protocol DistributorStore: Sendable {
    /// Records a distributor's heartbeat, and removes the distributors that have sent no heartbeat within `timeout`.
    ///
    /// - Returns: The number of running distributors, including this one.
    func beat(distributor: String, timeout: Duration) async throws -> Int

    /// Forgets a distributor that stops; an unknown name is not an error.
    func forget(distributor: String) async throws
}
