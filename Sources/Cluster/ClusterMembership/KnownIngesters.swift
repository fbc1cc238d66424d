package import ClusterInterface
package import HashRing

/// The ingesters that this process has seen on the ring, including those that have left.
///
/// An instance gets a higher epoch with each registration. So if the database has a lower epoch than this process has
/// seen, the database was rolled back. The database may then have lost both an ingester's row in the ring and that
/// ingester's blocks.
package struct KnownIngesters: Sendable, Equatable {
    /// Summarises the registrations of one instance since it began to use its current write-ahead log.
    private struct Entry: Sendable, Equatable {
        var logID: String
        var firstEpoch: Int64
        var lastEpoch: Int64
        /// A lower bound on the time of the first registration, in milliseconds since the Unix epoch.
        var joinedAt: Int64
        /// The time at which this process first saw the registration with ``lastEpoch``.
        var seenAt: Int64

        /// Whether the database has assigned ``lastEpoch`` a second time, to a process with another disk.
        func isReused(by row: RingMember) -> Bool { row.epoch == lastEpoch && row.logID != logID }
    }

    private var entries: [String: Entry] = [:]

    /// The maximum number of departed instances to remember; beyond it, those that joined first are dropped.
    static let maximumDeparted = 1024
    /// The valid range of parsed numbers, chosen so that their sums cannot overflow.
    private static let numbers: Range<Int64> = 0..<1 << 53

    /// Reads ``text``; damaged lines are skipped.
    package init(text: String) {
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ", maxSplits: 5, omittingEmptySubsequences: false)
            let numbers = words.prefix(4).compactMap { Int64($0) }.filter(Self.numbers.contains)
            guard words.count == 6, numbers.count == 4, numbers[1] > 0 else { continue }
            entries[String(words[5])] = Entry(
                logID: String(words[4]),
                firstEpoch: numbers[0],
                lastEpoch: numbers[1],
                joinedAt: numbers[2],
                seenAt: numbers[3]
            )
        }
    }

    /// The serialized form, with one line per instance: first epoch, last epoch, `joinedAt`, `seenAt`, log ID and
    /// instance name.
    package var text: String {
        entries.sorted { $0.key < $1.key }.map { instance, entry in
            "\(entry.firstEpoch) \(entry.lastEpoch) \(entry.joinedAt) \(entry.seenAt) "
                + "\(entry.logID) \(instance)\n"
        }.joined()
    }

    package var instances: [String] { entries.keys.sorted() }

    /// Records the new registrations in a snapshot of the ring.
    ///
    /// - Parameters:
    ///   - members: The members of the ring.
    ///   - wallClock: The time at which the ring was read, in milliseconds since the Unix epoch.
    package mutating func take(_ members: [RingMember], at wallClock: Int64) {
        for member in members
        where member.mayHoldSamples && member.epoch > entries[member.instance]?.lastEpoch ?? 0 {
            if entries[member.instance]?.logID == member.logID {
                entries[member.instance]?.lastEpoch = member.epoch
                entries[member.instance]?.seenAt = wallClock
                continue
            }
            entries[member.instance] = Entry(
                logID: member.logID,
                firstEpoch: member.epoch,
                lastEpoch: member.epoch,
                joinedAt: max(0, wallClock - (member.registeredAge ?? wallClock)),
                seenAt: wallClock
            )
        }
        guard entries.count > members.count + Self.maximumDeparted else { return }
        let present = Set(members.map(\.instance))
        let departed = entries.filter { !present.contains($0.key) }
            .sorted { ($0.value.joinedAt, $0.key) < ($1.value.joinedAt, $1.key) }
        for (instance, _) in departed.dropLast(Self.maximumDeparted) { entries[instance] = nil }
    }

    /// The registrations that this process has seen but that a database lacks, sorted by instance.
    ///
    /// - Parameters:
    ///   - epochs: The epochs that the database has for ``instances``.
    ///   - members: The ring members in that database.
    package func lost(epochs: [String: Int64], members: [RingMember]) -> [LostRegistration] {
        let rows = Dictionary(members.map { ($0.instance, $0) }) { first, _ in first }
        return entries.sorted { $0.key < $1.key }.compactMap { instance, entry in
            let (row, epoch) = (rows[instance], epochs[instance] ?? 0)
            guard epoch < entry.lastEpoch || row.map(entry.isReused) == true else { return nil }
            return LostRegistration(
                instance: instance,
                epoch: entry.lastEpoch,
                isAwaited: row?.logID != entry.logID,
                joinedAt: row == nil && entry.firstEpoch - 1 <= epoch ? entry.joinedAt : 0,
                seenAt: entry.seenAt
            )
        }
    }

    /// Updates the entries whose epoch the database has reused, so that the same lost registrations are not reported
    /// again.
    ///
    /// Call this method after the database has recorded the result of ``lost(epochs:members:)``, and pass the same
    /// `members`.
    package mutating func noteListed(_ members: [RingMember]) {
        for row in members where entries[row.instance]?.isReused(by: row) == true {
            entries[row.instance]?.logID = row.logID
            entries[row.instance]?.joinedAt = 0
        }
    }
}
