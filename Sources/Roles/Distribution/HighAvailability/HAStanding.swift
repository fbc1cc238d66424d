/// The result of HA deduplication for a request.
enum HAStanding: Sendable {
    /// The request is stored: it comes from the elected replica, or from no HA replica.
    case stored
    /// The request comes from a replica that is not elected, and nothing of the request is stored.
    case deduplicated(HAClusterID)
    /// The request is checked again once the election of its HA cluster is decided.
    case unsettled(UnsettledWrite)
}

/// A request that waits for an election.
struct UnsettledWrite: Sendable {
    var claim: HAClaim
    var request: ReceivedRequest
    var now: Int64
    var limits: WriteLimits
}

/// How a request is admitted with respect to HA deduplication and the rate limit.
enum Admission {
    /// The election of the request's HA cluster decides whether the request is stored.
    case byElection
    /// The request comes from the failover buffer, and its replica has since been elected; samples up to the time
    /// `after` are dropped.
    case replay(after: Int64)
    /// This process has produced the samples itself. They have no HA replica, and are exempt from the rate limit.
    case own
}
