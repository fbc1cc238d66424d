/// The state of an ingester on the ring, which decides which requests it gets.
public enum MemberState: String, Sendable, CaseIterable, Codable {
    /// The member has registered, but gets no requests yet; it has tokens only if it has restarted.
    case pending = "PENDING"
    /// The member has tokens, and replays its log or applies missed deletions.
    ///
    /// It answers no reads, and accepts writes unless it has missed deletions.
    case joining = "JOINING"
    /// Accepts writes and reads.
    case active = "ACTIVE"
    /// Flushes everything before it leaves; accepts reads only.
    case leaving = "LEAVING"
    /// Accepts reads only, and stays on the ring.
    case readOnly = "READONLY"

    public var takesWrites: Bool { self == .active || self == .joining }

    public var takesReads: Bool { self == .active || self == .leaving || self == .readOnly }
}

/// One ingester on the ring, as stored in its row.
public struct RingMember: Sendable, Equatable {
    /// The instance name, which is stable across restarts.
    ///
    /// A new machine with the same name takes over the tokens.
    public var instance: String
    /// `host:port` of the RPC server, as peers reach it.
    public var address: String
    /// `http://host:port`, for links on pages for operators.
    public var httpAddress: String
    /// The availability zone; empty if there are no zones.
    public var zone: String
    public var state: MemberState
    /// The member's tokens, ascending.
    ///
    /// Each token marks the end of an arc that the member owns.
    public var tokens: [UInt32]
    /// A counter that grows by one each time a process registers under this name.
    ///
    /// A process with an older epoch must stop.
    public var epoch: Int64
    /// Age of the last heartbeat when the row was read, by the store's clock, in milliseconds.
    public var heartbeatAge: Int64
    /// The age in milliseconds, when the row was read, of the oldest write that may be unflushed; nil if unknown.
    public var unstoredAge: Int64?
    /// The sequence number up to which all deletion requests had been flushed when the member left the ring.
    ///
    /// The member has missed all deletions with higher numbers; the value is nil if it has missed none. The store
    /// reports the value when the member registers again. The member then repeats the value in its heartbeats until it
    /// has flushed its old samples, or has noted on its disk which of them are still unflushed.
    public var deletionsSeen: Int64?
    /// The randomly generated name that identifies the cluster; the store sets it.
    public var cluster = ""
    /// The randomly generated ID of the member's write-ahead log; empty if the member runs an earlier version of
    /// Engram.
    public var logID = ""
    /// The stamp of the member's log, a number that increases as the log grows.
    ///
    /// A log with a smaller stamp is an older copy.
    public var logStamp: Int64 = 0
    /// The period for which the member's log has lost samples; nil if there is no such period.
    ///
    /// It is reset to nil once the other members have flushed their copies of the lost samples.
    public var gap: LogGap?
    /// Age of the row, in milliseconds; nil if it is not known.
    public var registeredAge: Int64?
    /// How long the member has been eligible for tenant shards without a break, in milliseconds; nil if it is not
    /// known.
    package var placedAge: Int64?
    /// The time in milliseconds since the member's zone was added to the ring, or since a member moved into that zone
    /// from another zone; nil if not known.
    package var zoneAge: Int64?
    /// An upper bound on ``unstoredAge``, which serves as a fallback while ``unstoredAge`` is nil.
    ///
    /// The bound is derived from an earlier heartbeat or from the member's registration.
    package var formerUnstoredAge: Int64?
    /// The tenants whose flushes fail on the member; nil if it reports none.
    package var stalled: StalledFlushes?
    /// The settings of the member on which other processes depend; nil if an earlier version of Engram registered the
    /// member.
    package var settings: SharedSettings?

    /// Whether the member may hold samples, so that a query has to ask it to get a complete result.
    ///
    /// A new pending member holds nothing. A restarted member is pending too, but it has tokens, and it has samples in
    /// its log.
    public var mayHoldSamples: Bool { state != .pending || !tokens.isEmpty }

    public init(
        instance: String,
        address: String,
        httpAddress: String = "",
        zone: String = "",
        state: MemberState,
        tokens: [UInt32],
        epoch: Int64 = 0,
        heartbeatAge: Int64 = 0,
        unstoredAge: Int64? = nil,
        deletionsSeen: Int64? = nil
    ) {
        self.instance = instance
        self.address = address
        self.httpAddress = httpAddress
        self.zone = zone
        self.state = state
        self.tokens = tokens
        self.epoch = epoch
        self.heartbeatAge = heartbeatAge
        self.unstoredAge = unstoredAge
        self.deletionsSeen = deletionsSeen
    }

    /// Whether two rows produce the same ring, which is the case if they differ only in their ages, ``logStamp``,
    /// ``gap``, ``stalled`` and ``deletionsSeen``.
    public func isPlaced(as other: RingMember) -> Bool {
        var other = other
        other.heartbeatAge = heartbeatAge
        other.unstoredAge = unstoredAge
        other.deletionsSeen = deletionsSeen
        other.gap = gap
        other.logStamp = logStamp
        other.registeredAge = registeredAge
        other.placedAge = placedAge
        other.zoneAge = zoneAge
        other.formerUnstoredAge = formerUnstoredAge
        other.stalled = stalled
        return self == other
    }
}

extension [RingMember] {
    /// The number of failure domains among these members; a member without a zone counts as a domain of its own.
    func domainCount(byZone: Bool) -> Int {
        guard byZone else { return count }
        return count(where: \.zone.isEmpty) + Set(lazy.map(\.zone).filter { !$0.isEmpty }).count
    }
}
