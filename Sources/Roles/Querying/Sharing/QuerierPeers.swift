package import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// The other queriers that take parts of large queries.
package final class QuerierPeers: Sendable {
    /// A querier with the same build as this one.
    package struct Peer: Sendable {
        package let name: String
        package let client: any QuerierClient

        package init(name: String, client: any QuerierClient) {
            self.name = name
            self.client = client
        }
    }

    private struct Avoided: Hashable {
        let name: String
        let tenant: TenantID
    }

    private struct State {
        var name = ""
        var peers: [Peer] = []
        /// For each querier that has failed, the value of `elapsed` until which it is avoided.
        ///
        /// Avoidance is tracked per tenant, since a part can fail or be slow merely because its tenant asks for too
        /// much.
        var avoided: [Avoided: Duration] = [:]
    }

    /// The maximum number of queriers that work on one query.
    private static let maximumCount = 16
    private static let avoidedTime = Duration.seconds(10)

    private let onFailure: @Sendable (_ name: String, _ cause: String) -> Void
    private let elapsed: @Sendable () -> Duration
    private let state = Mutex(State())

    /// - Parameter onFailure: Called when a querier begins to be avoided.
    package init(
        clock: any Clock<Duration> = ContinuousClock(),
        onFailure: @escaping @Sendable (_ name: String, _ cause: String) -> Void = { _, _ in }
    ) {
        self.onFailure = onFailure
        elapsed = Fetcher.stopwatch(clock)
    }

    /// - Parameter name: The name of this querier, which determines its position among the peers.
    package func replace(_ peers: [Peer], beside name: String) {
        state.withLock { state in
            state.name = name
            state.peers = peers.sorted { $0.name < $1.name }
        }
    }

    var isEmpty: Bool { state.withLock { $0.peers.isEmpty } }

    /// The queriers that work together on a query of the tenant; the nil element stands for this querier.
    ///
    /// Every querier sorts this list by name. A given day or shard therefore goes to the same querier each time, and
    /// benefits from that querier's caches. With more than ``maximumCount`` queriers, the list also depends on which
    /// querier has received the query.
    func team(for tenant: TenantID) -> [Peer?] {
        let now = elapsed()
        let (name, peers) = state.withLock { state in
            state.avoided = state.avoided.filter { $0.value > now }
            return (
                state.name,
                state.peers.filter { state.avoided[Avoided(name: $0.name, tenant: tenant)] == nil }
            )
        }
        let usable = peers.filter { $0.client.unreachableCause == nil }
        let later = usable.filter { $0.name > name }.prefix(Self.maximumCount - 1)
        let earlier = usable.filter { $0.name < name }.prefix(Self.maximumCount - 1 - later.count)
        return earlier.map(Optional.some) + [nil] + later.map(Optional.some)
    }

    func isAvoided(_ peer: Peer, for tenant: TenantID) -> Bool {
        let now = elapsed()
        return state.withLock {
            $0.avoided[Avoided(name: peer.name, tenant: tenant)] ?? .zero > now
        }
    }

    /// Stops sending a tenant's parts to a querier for a while.
    func avoid(_ peer: Peer, for tenant: TenantID, because cause: String) {
        guard !isAvoided(peer, for: tenant) else { return }
        let until = elapsed() + Self.avoidedTime
        state.withLock { $0.avoided[Avoided(name: peer.name, tenant: tenant)] = until }
        onFailure(peer.name, cause)
    }
}
