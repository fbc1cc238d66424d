internal import HashRing
public import MetricsModel
internal import Synchronization

/// A snapshot of the ring, with the cached shards of the tenants that have written since the ring last changed.
///
/// Looking up a tenant's shard takes about ten nanoseconds and allocates nothing. The shard is a smaller ring with only
/// the tenant's ingesters, on which the caller then finds the replicas of each series.
public final class TenantTargets: RingView {
    private struct Key: Hashable {
        var tenant: TenantID
        var size: Int
    }

    private struct State {
        var all: WriteTargets
        /// Incremented with each new ring.
        var version = 0
        var shards: [Key: WriteTargets] = [:]
        /// Tokens of all shards together.
        var tokenCount = 0
    }

    private let replicationFactor: Int
    private let maximumTokens: Int
    private let size: @Sendable (TenantID) -> Int
    private let state: Mutex<State>

    /// The default limit on the total number of tokens in all shards.
    ///
    /// That many tokens take 80 MB, and are enough for 2000 shards of four members.
    public static let defaultMaximumTokens = 1 << 22
    /// The fixed memory overhead of a shard, expressed as the number of tokens that take the same memory.
    private static let leastTokens = 32

    /// - Parameters:
    ///   - maximumTokens: If the cached shards together have more tokens than this, all shards are dropped, and each is
    ///     rebuilt when it is needed.
    ///   - size: Returns the current number of ingesters in a tenant's shard; 0 stands for all members of the ring.
    public init(
        _ all: WriteTargets,
        replicationFactor: Int,
        maximumTokens: Int = TenantTargets.defaultMaximumTokens,
        size: @escaping @Sendable (TenantID) -> Int
    ) {
        self.replicationFactor = replicationFactor
        self.maximumTokens = maximumTokens
        self.size = size
        state = Mutex(State(all: all))
    }

    /// Creates an instance for callers that pass the size of each shard to ``targets(of:size:)`` themselves.
    public convenience init(
        _ all: WriteTargets,
        replicationFactor: Int,
        maximumTokens: Int = TenantTargets.defaultMaximumTokens
    ) {
        self.init(all, replicationFactor: replicationFactor, maximumTokens: maximumTokens) { _ in 0
        }
    }

    /// The whole ring.
    public var all: WriteTargets { state.withLock { $0.all } }

    public func current() -> WriteTargets { all }

    public func current(for tenant: TenantID) -> WriteTargets {
        targets(of: tenant, size: size(tenant))
    }

    /// Replaces the ring.
    public func replace(_ all: WriteTargets) {
        // The old shards are freed after the lock is released.
        _ = state.withLock { state in
            let old = state
            state = State(all: all, version: state.version + 1)
            return old.shards
        }
    }

    /// The ingesters that a tenant writes to.
    ///
    /// - Parameter size: The size of the tenant's shard; 0 for all ingesters.
    public func targets(of tenant: TenantID, size: Int) -> WriteTargets {
        guard size > 0 else { return all }
        let key = Key(tenant: tenant, size: size)
        let (found, all, version) = state.withLock { ($0.shards[key], $0.all, $0.version) }
        if let found { return found }
        let shard = ShuffleShard(tenant: tenant.name, size: size)
            .writers(of: all.ring, replicationFactor: replicationFactor)
            .map { all.restricted(to: $0) }
        let targets = shard ?? all
        // A shard that contains every ring member reuses `all` and has no tokens of its own, so only the fixed overhead
        // is counted.
        let tokens = Self.leastTokens + (shard?.ring.members.count ?? 0) * ShuffleShard.tokenCount
        state.withLock { state in
            guard state.version == version, state.shards[key] == nil else { return }
            if state.tokenCount + tokens > maximumTokens {
                state.shards = [:]
                state.tokenCount = 0
            }
            state.shards[key] = targets
            state.tokenCount += tokens
        }
        return targets
    }
}
