/// An incremental update for a process that has read the ring before; its size does not grow with the ring.
///
/// Heartbeats update every row constantly, so rows are selected by content, not by modification time. Only members that
/// are not *steady* are read. A member is steady if it is active, has a recent heartbeat, has neither a ``LogGap``
/// nor ``StalledFlushes``, has reported the age of its oldest unflushed write, and has not recently joined or returned.
public struct RingChanges: Sendable, Equatable {
    /// Selects the members to read; times are milliseconds.
    public struct Request: Sendable, Equatable {
        /// The maximum heartbeat age of a steady member.
        public var heartbeatAge: Int64
        /// The minimum time for which a member must have been eligible for tenant shards to count as steady.
        ///
        /// If that time is not known, the time since the member registered is used. The value must exceed the time
        /// since the last read.
        public var registeredAge: Int64
        /// The members that were not steady at the last read; they are read in any case.
        public var instances: [String] = []

        public init(heartbeatAge: Int64, registeredAge: Int64) {
            self.heartbeatAge = heartbeatAge
            self.registeredAge = registeredAge
        }

        public func isSteady(_ member: RingMember) -> Bool {
            member.state == .active && member.heartbeatAge <= heartbeatAge && member.gap == nil
                && member.unstoredAge != nil && member.stalled == nil
                && member.placedAge ?? member.registeredAge ?? 0 >= registeredAge
        }
    }

    /// A summary of the members that are not read.
    public struct Rest: Sendable, Equatable {
        public var count = 0
        /// The sum of the epochs of the members that are not read, which changes if any of them restarts.
        public var epochSum: Int64 = 0
        /// The greatest heartbeat age among the members that are not read, in milliseconds.
        ///
        /// Likewise, ``unstoredAge`` is the greatest ``RingMember/unstoredAge`` among these members.
        public var heartbeatAge: Int64 = 0
        public var unstoredAge: Int64 = 0

        public init() {}
    }

    public var members: [RingMember]
    public var rest: Rest

    public init(members: [RingMember], rest: Rest) {
        self.members = members
        self.rest = rest
    }

    /// Computes the update that a store would return for `request` if its ring consisted of `all`.
    public init(of all: [RingMember], for request: Request) {
        let named = Set(request.instances)
        self.init(members: [], rest: Rest())
        for member in all {
            guard request.isSteady(member), !named.contains(member.instance) else {
                members.append(member)
                continue
            }
            rest.count += 1
            rest.epochSum += member.epoch
            rest.heartbeatAge = max(rest.heartbeatAge, member.heartbeatAge)
            rest.unstoredAge = max(rest.unstoredAge, member.unstoredAge ?? 0)
        }
    }

    /// Applies the update and returns all members, sorted by instance; nil if the ring has to be read as a whole.
    ///
    /// For members that were not read, ``RingMember/heartbeatAge`` and ``RingMember/unstoredAge`` are only upper
    /// bounds, but the maximum of each age over these members is exact. That is sufficient, because only the maxima
    /// decide when a dead member is removed or a ``LogGap`` is closed.
    ///
    /// - Parameter elapsed: An upper bound on the time since `known` was read, in milliseconds.
    public func apply(to known: [RingMember], _ request: Request, elapsed: Int64) -> [RingMember]? {
        let replaced = Set(members.map(\.instance) + request.instances)
        var steady = known.filter { !replaced.contains($0.instance) }
        guard elapsed < request.registeredAge, steady.count == rest.count,
            steady.reduce(0, { $0 + $1.epoch }) == rest.epochSum
        else { return nil }
        for index in steady.indices {
            steady[index].heartbeatAge = min(
                steady[index].heartbeatAge + elapsed,
                rest.heartbeatAge
            )
            steady[index].unstoredAge = steady[index].unstoredAge.map {
                min($0 + elapsed, rest.unstoredAge)
            }
            steady[index].registeredAge = steady[index].registeredAge.map { $0 + elapsed }
            steady[index].placedAge = steady[index].placedAge.map { $0 + elapsed }
            steady[index].zoneAge = steady[index].zoneAge.map { $0 + elapsed }
        }
        guard !members.isEmpty else { return steady }
        return (steady + members).sorted {
            $0.instance.utf8.lexicographicallyPrecedes($1.instance.utf8)
        }
    }
}
