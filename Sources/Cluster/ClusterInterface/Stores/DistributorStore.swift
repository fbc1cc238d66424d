/// The running distributors, which share the limits of the whole cluster; heartbeats are by the store's clock.
///
/// A distributor keeps no data, so any unique name will do. Every call throws ``StoreError``.
public protocol DistributorStore: Sendable {
    /// Records a heartbeat, and forgets distributors without one within the timeout.
    ///
    /// - Returns: The number of running distributors, including this one.
    func beat(distributor: String, timeout: Duration) async throws -> Int

    /// Forgets a distributor that stops; an unknown name is not an error.
    func forget(distributor: String) async throws
}
