package import ClusterInterface
package import HashRing

/// The connections of one process to the ingesters of a cluster.
package protocol IngesterTransport: Sendable {
    /// The client of a member; if the member cannot be called, each call fails with the reason.
    func client(of member: RingMember) -> any IngesterClient

    /// Takes the members after each read of the ring, and closes the connections to all others.
    func retain(only members: [RingMember])
}
