/// Kinds of faults.
public struct FaultKinds: OptionSet, Sendable, CustomStringConvertible {
    public let rawValue: Int

    public init(rawValue: Int) { self.rawValue = rawValue }

    /// Messages are lost.
    public static let loss = FaultKinds(rawValue: 1 << 0)
    /// Messages are delayed, and arrive out of order.
    public static let delay = FaultKinds(rawValue: 1 << 1)
    /// Requests arrive twice.
    public static let repetition = FaultKinds(rawValue: 1 << 2)
    /// Some processes cannot reach others for a while.
    public static let partitions = FaultKinds(rawValue: 1 << 3)
    /// Processes crash and restart; unsynced bytes of a log may be lost.
    public static let crashes = FaultKinds(rawValue: 1 << 4)
    /// Clocks differ by seconds, and jump.
    public static let clockSkew = FaultKinds(rawValue: 1 << 5)
    /// The database is away for a while, or fails over to a server with another clock.
    public static let outages = FaultKinds(rawValue: 1 << 6)
    /// Some processes answer slowly for a while.
    public static let slowness = FaultKinds(rawValue: 1 << 7)
    /// Ingesters join, leave, or take no writes for a while.
    public static let scaling = FaultKinds(rawValue: 1 << 8)
    /// All ingesters of a zone crash at once.
    public static let zoneLoss = FaultKinds(rawValue: 1 << 9)
    /// Disks are full for a while.
    public static let fullDisks = FaultKinds(rawValue: 1 << 10)
    /// The log of one ingester is damaged; once in a run.
    ///
    /// Such a run has no other fault that loses copies of samples: samples survive the loss of one copy only.
    public static let damage = FaultKinds(rawValue: 1 << 11)

    /// A tenant has a shard of the ingesters, whose size changes.
    public static let shards = FaultKinds(rawValue: 1 << 12)

    /// Ingesters start at the addresses of dead ones.
    public static let addresses = FaultKinds(rawValue: 1 << 13)
    /// Ingesters come back with empty disks, also several at once.
    public static let lostDisks = FaultKinds(rawValue: 1 << 14)
    /// The database goes back in time: a standby that is behind is promoted, or a backup is restored.
    public static let goingBack = FaultKinds(rawValue: 1 << 15)
    /// Operators use differing settings, equal or changed names and old snapshots, and restart during an outage.
    public static let mistakes = FaultKinds(rawValue: 1 << 16)
    /// Senders write a second value for a timestamp.
    public static let secondValues = FaultKinds(rawValue: 1 << 17)

    public static let all = FaultKinds(rawValue: 1 << names.count - 1)

    /// Parses the names of faults, separated by commas; `none` means no faults.
    ///
    /// - Returns: nil if a name is unknown.
    public init?(names: String) {
        self = []
        for name in names.split(separator: ",") where name != "none" {
            guard let number = Self.names.firstIndex(of: String(name)) else { return nil }
            insert(FaultKinds(rawValue: 1 << number))
        }
    }

    public static let names = [
        "loss", "delay", "repetition", "partitions", "crashes", "clock-skew", "outages",
        "slowness", "scaling", "zone-loss", "full-disks", "damage", "shards", "addresses",
        "lost-disks", "going-back", "mistakes", "second-values",
    ]

    public var description: String {
        let names = Self.names.indices.filter { rawValue >> $0 & 1 == 1 }.map { Self.names[$0] }
        return names.isEmpty ? "none" : names.joined(separator: ", ")
    }
}
