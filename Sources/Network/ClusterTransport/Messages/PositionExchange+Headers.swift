internal import ClusterInterface
internal import NIOHPACK

/// Writes and reads the response header that carries the replication position of the database, such as its PostgreSQL
/// timeline.
extension PositionExchange {
    private static var header: String { "engram-database" }

    func tell(in headers: inout HPACKHeaders) {
        if let positionText { headers.add(name: Self.header, value: positionText) }
    }

    func learn(from headers: HPACKHeaders) {
        if let text = headers.first(name: Self.header) { learn(positionText: text) }
    }
}
