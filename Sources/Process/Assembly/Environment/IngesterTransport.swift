package import ClusterInterface
package import HashRing

/// The connections of one process to the ingesters of a cluster.
package protocol IngesterTransport: Sendable {
    /// The client of a member; if the member cannot be called, each call fails with the reason.
    func client(of member: RingMember) -> any IngesterClient

    /// Closes the connections to ingesters that are not in `members`; called after each read of the ring.
    func retain(only members: [RingMember])
}
