package import ClusterInterface
package import MetricsModel

/// The dependencies that a compactor needs to apply retention rules and to delay changes to them.
package struct RetentionSupport: Sendable {
    let store: any RetentionStore
    let parse: RetentionPolicy.Parse
    /// The event handler, which must return at once.
    let onEvent: @Sendable (TenantID, RetentionEvent) -> Void
    /// Detects commits that a failover has lost; nil for SQLite and for commands.
    package var follower: StoreFollower?

    package init(
        store: any RetentionStore,
        parse: @escaping RetentionPolicy.Parse,
        onEvent: @escaping @Sendable (TenantID, RetentionEvent) -> Void
    ) {
        self.store = store
        self.parse = parse
        self.onEvent = onEvent
    }
}

/// An event that a compactor reports about the retention of a tenant.
package enum RetentionEvent: Sendable, Equatable {
    /// A new policy is pending until the time `until`, in milliseconds since the Unix epoch.
    ///
    /// From that time on, the policy removes samples that an earlier policy kept.
    case pending(until: Int64)
    /// A new policy is in force, because it needs no delay or its delay is over.
    case inForce
    /// An earlier policy was restored before the delay ended.
    case takenBack
    /// Blocks were rewritten without expired series, which made them `size` bytes smaller in total.
    case removed(blocks: Int, samples: Int, size: Int)
    /// Blocks are left for the next pass.
    case unfinished
}
