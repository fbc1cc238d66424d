/// Local copies of the data last read from the store, for a restart while the store is unavailable.
package protocol StoreCopies: Sendable {
    /// Replaces a copy; nil removes it.
    func save(_ value: (some Encodable)?, as name: StoreCopyName)

    /// Reads a copy; returns nil if the copy is missing or outdated.
    func load<Value: Decodable>(_ type: Value.Type, from name: StoreCopyName) -> Value?
}

/// The parts of the store of which a process keeps copies.
package enum StoreCopyName: String, CaseIterable, Sendable {
    case ring, limits, tokens, elections, deletions, rules
    /// The approximate time at which the process last read the ring, in milliseconds since the Unix epoch.
    case ringTime
    /// The log stamp of each ingester; see ``IngesterClient/logStamp(lastSeen:)``.
    ///
    /// The stamps are saved locally while the store is unavailable, because heartbeats then cannot write them to the
    /// ring.
    case stamps
    /// The ingester registrations that the process has seen, kept to detect whether the store loses any of them.
    case registrations
}
