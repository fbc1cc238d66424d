/// The position of a server in the history of its database; a process never switches to an older position.
package struct ServerPosition: Sendable, Equatable, LosslessStringConvertible {
    /// An identifier without spaces that a database shares with its standbys and base backups.
    var origin: String
    /// When an operator last declared a restored state authoritative, in milliseconds since the Unix epoch; 0 if never.
    var restoredAt: Int64
    /// PostgreSQL's timeline, which grows with every promotion.
    var timeline: Int64

    init(origin: String, restoredAt: Int64, timeline: Int64) {
        self.origin = origin
        self.restoredAt = restoredAt
        self.timeline = timeline
    }

    /// Reads what ``description`` has written.
    package init?(_ description: String) {
        let words = description.split(whereSeparator: \.isWhitespace)
        guard words.count == 3, let restoredAt = Int64(words[1]), let timeline = Int64(words[2])
        else { return nil }
        self.init(origin: String(words[0]), restoredAt: restoredAt, timeline: timeline)
    }

    package var description: String { "\(origin) \(restoredAt) \(timeline)" }

    /// Whether the other server has replaced this one; false for servers of different origin.
    func isOlder(than other: ServerPosition) -> Bool {
        origin == other.origin && (restoredAt, timeline) < (other.restoredAt, other.timeline)
    }
}
