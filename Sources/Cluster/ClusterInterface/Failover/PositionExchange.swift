/// Passes the replication position of the database, such as its PostgreSQL timeline, from ingesters to their callers.
///
/// A process without a disk cannot tell a former primary server from the current one if only the former primary
/// answers. Ingesters can tell them apart, so each of their responses includes the newest position that they know.
public protocol PositionExchange: Sendable {
    /// The newest position that this process knows, in printable ASCII; nil if it knows none.
    var positionText: String? { get }

    /// Adopts the position that an ingester reported; database servers with an older position are no longer used.
    func learn(positionText: String)
}
