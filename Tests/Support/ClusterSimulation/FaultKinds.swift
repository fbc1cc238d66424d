/// Kinds of faults.
package struct FaultKinds: OptionSet, Sendable, CustomStringConvertible {
    package let rawValue: Int

    package init(rawValue: Int) { self.rawValue = rawValue }

    /// Messages are lost.
    package static let loss = FaultKinds(rawValue: 1 << 0)
    /// Messages are delayed, and arrive out of order.
    package static let delay = FaultKinds(rawValue: 1 << 1)
    /// Requests arrive twice.
    package static let repetition = FaultKinds(rawValue: 1 << 2)
    /// Some processes cannot reach others for a while.
    package static let partitions = FaultKinds(rawValue: 1 << 3)
    /// Processes crash and restart; unsynced bytes of a log may be lost.
    package static let crashes = FaultKinds(rawValue: 1 << 4)
    /// Clocks differ by seconds, and jump.
    package static let clockSkew = FaultKinds(rawValue: 1 << 5)
    /// The database is away for a while, or fails over to a server with another clock.
    package static let outages = FaultKinds(rawValue: 1 << 6)
    /// Some processes answer slowly for a while.
    package static let slowness = FaultKinds(rawValue: 1 << 7)
    /// Ingesters join, leave, or take no writes for a while.
    package static let scaling = FaultKinds(rawValue: 1 << 8)
    /// All ingesters of a zone crash at once.
    package static let zoneLoss = FaultKinds(rawValue: 1 << 9)
    /// Disks are full for a while.
    package static let fullDisks = FaultKinds(rawValue: 1 << 10)
    /// The log of one ingester is damaged; once in a run.
    ///
    /// Such a run has no other fault that loses copies of samples: samples survive the loss of one copy only.
    package static let damage = FaultKinds(rawValue: 1 << 11)

    /// A tenant has a shard of the ingesters, whose size changes.
    package static let shards = FaultKinds(rawValue: 1 << 12)

    /// Ingesters start at the addresses of dead ones.
    package static let addresses = FaultKinds(rawValue: 1 << 13)
    /// Ingesters come back with empty disks, also several at once.
    package static let lostDisks = FaultKinds(rawValue: 1 << 14)
    /// The database goes back in time: a standby that is behind is promoted, or a backup is restored.
    package static let goingBack = FaultKinds(rawValue: 1 << 15)
    /// Operators make mistakes.
    ///
    /// They start a process with differing settings, give two ingesters the same name, rename an ingester, restore an
    /// old disk snapshot, or restart processes during a database outage.
    package static let mistakes = FaultKinds(rawValue: 1 << 16)
    /// Senders write a second value for a timestamp.
    package static let secondValues = FaultKinds(rawValue: 1 << 17)
    /// The database refuses the blocks of one tenant from some ingesters for minutes.
    package static let refusedBlocks = FaultKinds(rawValue: 1 << 18)

    package static let all = FaultKinds(rawValue: 1 << names.count - 1)

    /// Parses the names of faults, separated by commas; `none` means no faults.
    ///
    /// - Returns: nil if a name is unknown.
    package init?(names: String) {
        self = []
        for name in names.split(separator: ",") where name != "none" {
            guard let number = Self.names.firstIndex(of: String(name)) else { return nil }
            insert(FaultKinds(rawValue: 1 << number))
        }
    }

    package static let names = [
        "loss", "delay", "repetition", "partitions", "crashes", "clock-skew", "outages",
        "slowness", "scaling", "zone-loss", "full-disks", "damage", "shards", "addresses",
        "lost-disks", "going-back", "mistakes", "second-values", "refused-blocks",
    ]

    package var description: String {
        let names = Self.names.indices.filter { rawValue >> $0 & 1 == 1 }.map { Self.names[$0] }
        return names.isEmpty ? "none" : names.joined(separator: ", ")
    }
}
