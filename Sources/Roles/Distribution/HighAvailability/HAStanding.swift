/// What HA deduplication means for a request.
enum HAStanding: Sendable {
    /// It is stored: it comes from the elected replica, or from no HA replica.
    case stored
    /// It comes from another replica, and nothing of it is stored.
    case deduplicated(HAClusterID)
    /// It is checked again once the election of its HA cluster is decided.
    case unsettled(UnsettledWrite)
}

/// A request that waits for an election.
struct UnsettledWrite: Sendable {
    var claim: HAClaim
    var request: ReceivedRequest
    var now: Int64
    var limits: WriteLimits
}

/// Why a request may be stored.
enum Admission {
    /// The election of its HA cluster decides.
    case byElection
    /// It comes from the failover buffer, and its replica was elected since; samples up to a time are left out.
    case replay(after: Int64)
    /// This process has made its samples. They have no HA replica, and do not count against the tenant's rate.
    case own
}
