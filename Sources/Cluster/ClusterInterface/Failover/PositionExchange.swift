/// Passes the replication position of the database, such as its PostgreSQL timeline, from ingesters to their callers.
///
/// If only a former primary server answers, a process without a disk cannot tell that this server has been replaced.
/// Ingesters can tell, so each of their responses includes the newest position that they know.
public protocol PositionExchange: Sendable {
    /// The newest position that this process knows, in printable ASCII; nil if it knows none.
    var positionText: String? { get }

    /// Adopts the position that an ingester reported; database servers with an older position are no longer used.
    func learn(positionText: String)
}
