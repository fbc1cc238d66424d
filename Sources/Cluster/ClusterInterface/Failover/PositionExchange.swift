/// Passes the replication position of the database, such as its PostgreSQL timeline, from ingesters to their callers.
///
/// After a failover, a process may reach only the former primary server. A process without a disk has no saved
/// position, so it cannot tell that this server has been replaced. Ingesters do save the position, so each of their
/// responses includes the newest position that they know.
public protocol PositionExchange: Sendable {
    /// The newest position that this process knows, in printable ASCII; nil if it knows none.
    var positionText: String? { get }

    /// Adopts the position that an ingester reported; database servers with an older position are no longer used.
    func learn(positionText: String)
}
