import ClusterInterface
package import HashRing
import Synchronization

extension SQLStore {
    package func register(_ member: RingMember) async throws -> RingMember {
        try await write(.allTenants) { connection in
            let deletionsSeen = try Self.unsettledDeparture(of: member, connection)
            let epochs = try connection.query(
                """
                insert into ring_epochs (instance, epoch) values (\(member.instance), 1)
                on conflict (instance) do update set epoch = ring_epochs.epoch + 1,
                    deletions_seen = null, left_at = null
                returning epoch
                """
            ) { try $0.integer(0) }
            // A member that registers again without tokens keeps the tokens that are stored in its row.
            let newTokens: SQLStatement = member.tokens.isEmpty ? "" : "tokens = excluded.tokens,"
            let rows = try connection.query(
                """
                insert into ring_members (instance, address, http_address, zone, state, tokens,
                    epoch, deletions_seen, heartbeat_at, registered_at, stored_through, log_id, log_stamp,
                    gap_start, gap_end, replication_factor, poll_interval, heartbeat_interval, zone_since)
                values (\(member.instance), \(member.address), \(member.httpAddress),
                    \(member.zone), \(member.state.rawValue), \(.tokens(member.tokens)),
                    \(epochs[0]), \(deletionsSeen), \(.now), \(.now),
                    \(.ago(milliseconds: member.unstoredAge)), \(member.logID), \(member.logStamp),
                    \(.ago(milliseconds: member.gap?.startAge)), \(.ago(milliseconds: member.gap?.endAge)),
                    \(member.settings.map { Int64($0.replicationFactor) }), \(member.settings?.pollInterval),
                    \(member.settings?.heartbeatInterval), \(Self.zoneStart(of: member)))
                on conflict (instance) do update set address = excluded.address,
                    http_address = excluded.http_address, zone = excluded.zone, \(newTokens)
                    state = excluded.state, epoch = excluded.epoch,
                    heartbeat_at = excluded.heartbeat_at, stored_through = excluded.stored_through,
                    log_id = excluded.log_id, log_stamp = excluded.log_stamp,
                    replication_factor = excluded.replication_factor, poll_interval = excluded.poll_interval,
                    heartbeat_interval = excluded.heartbeat_interval,
                    stalled_tenants = null, others_stored_through = null,
                    gap_start = excluded.gap_start, gap_end = excluded.gap_end, \(Self.history(of: member))
                returning \(RingMember.columns), tokens, deletions_seen
                """
            ) { row in
                var member = try RingMember(row)
                member.tokens = try row.tokens(22)
                member.deletionsSeen = try row.optionalInteger(23)
                return member
            }
            return rows[0]
        }
    }

    /// Updates the member's row, and writes the tokens only if the row does not have them yet.
    ///
    /// PostgreSQL stores long values such as the tokens outside their row, so an update that omits them is small.
    package func heartbeat(_ member: RingMember) async throws {
        let areTokensStored = memory.knownTokens.withLock { $0.isStored(member) }
        try await write(.cluster) { connection in
            if areTokensStored, try Self.update(member, withTokens: false, connection) { return }
            if try Self.update(member, withTokens: true, connection) { return }
            guard let epoch = try Self.epoch(of: member, connection) else {
                throw StoreError.missing("ring member \"\(member.instance)\"")
            }
            throw StoreError.fenced(instance: member.instance, epoch: epoch)
        }
        memory.knownTokens.withLock { $0.note(member) }
    }

    /// Writes a heartbeat to the member's row.
    ///
    /// If `withTokens` is false, a row in the pending state is left unchanged. That state indicates that the database
    /// was rolled back and may have lost the tokens, so the caller must repeat the update with the tokens.
    ///
    /// - Returns: Whether the row was changed.
    private static func update(
        _ member: RingMember,
        withTokens: Bool,
        _ connection: Connection
    ) throws -> Bool {
        let tokens: SQLStatement = withTokens ? "tokens = \(.tokens(member.tokens))," : ""
        let condition: SQLStatement =
            withTokens ? "" : "and state <> \(MemberState.pending.rawValue)"
        let stalledTenants: SQLStatement =
            member.stalled.map { "\($0.tenants.joined(separator: ","))" } ?? "null"
        return try connection.execute(
            """
            update ring_members set state = \(member.state.rawValue), \(tokens)
                heartbeat_at = \(.now), deletions_seen = \(member.deletionsSeen),
                stored_through = \(.ago(milliseconds: member.unstoredAge)), log_stamp = \(member.logStamp),
                stalled_tenants = \(stalledTenants),
                others_stored_through = \(.ago(milliseconds: member.stalled?.othersUnstoredAge)),
                gap_start = \(.ago(milliseconds: member.gap?.startAge)),
                gap_end = \(.ago(milliseconds: member.gap?.endAge)), \(history(of: member))
            where instance = \(member.instance) and epoch = \(member.epoch) \(condition)
            """
        ) > 0
    }

    /// The SQL assignments that record when a member's placement in the ring changed.
    ///
    /// A process needs these times if it was not reading the ring when the change happened.
    ///
    /// While the member's stored row is not eligible for tenant shards, every update sets `placed_at` to the current
    /// time. The last of these updates is the one that makes the member eligible, so `placed_at` keeps the time of that
    /// change.
    ///
    /// `zone_since` is set when the row gets its tokens. Afterwards it changes only if the member moves to another zone
    /// and keeps its tokens.
    private static func history(of member: RingMember) -> SQLStatement {
        """
        placed_at = case when ring_members.state in ('LEAVING', 'READONLY')
            or (ring_members.state = 'PENDING' and ring_members.tokens = \(.tokens([])))
            then \(.now) else ring_members.placed_at end,
        zone_since = case when ring_members.tokens = \(.tokens([])) then \(zoneStart(of: member))
            when ring_members.zone <> \(member.zone) then \(.now) else ring_members.zone_since end,
        was_stored_through = coalesce(ring_members.stored_through, ring_members.was_stored_through)
        """
    }

    /// The SQL value of `zone_since` for a new member.
    ///
    /// It is the latest `zone_since` among the zone's other members, or the current time if there are none.
    private static func zoneStart(of member: RingMember) -> SQLStatement {
        """
        (select case when count(*) = 0 then \(.now) else max(other.zone_since) end from ring_members other
            where other.zone = \(member.zone) and other.zone <> '' and other.tokens <> \(.tokens([])))
        """
    }

    /// Removes the member's row from the ring.
    ///
    /// If the row is gone already, that is not an error, so the call may be repeated. If the instance has a row with
    /// another epoch, the call throws `StoreError.fenced`.
    package func unregister(_ member: RingMember) async throws {
        try await write(.allTenants) { connection in
            // Compute a default for `deletions_seen`, in case the member's row has none. The default is one less than
            // the number of the oldest pending deletion request of any tenant. If no request is pending, it is the
            // number of the newest request.
            let processed = try connection.query(
                """
                select coalesce(min(case when phase = 'ordered' then number - 1 end), max(number), 0)
                from deletions
                """
            ) { try $0.integer(0) }
            try connection.execute(
                """
                update ring_epochs set left_at = \(.now), left_zone = member.zone,
                    deletions_seen = coalesce(member.deletions_seen, \(processed[0]))
                from ring_members member
                where ring_epochs.instance = \(member.instance)
                    and member.instance = \(member.instance) and member.epoch = \(member.epoch)
                """
            )
            let removed = try connection.execute(
                """
                delete from ring_members
                where instance = \(member.instance) and epoch = \(member.epoch)
                """
            )
            guard removed == 0, let epoch = try Self.epoch(of: member, connection) else { return }
            throw StoreError.fenced(instance: member.instance, epoch: epoch)
        }
    }

    /// The instances that have left the ring and have not rejoined it; their `heartbeatAge` is the time since they
    /// left.
    package func departedMembers() async throws -> [RingMember] {
        let departed: SQLStatement = "instance not in (select instance from ring_members)"
        return try await write(.cluster) { connection in
            // Earlier versions of Engram do not set `left_at`, so fill in the current time. That is later than the real
            // departure, which does no harm.
            try connection.execute(
                "update ring_epochs set left_at = \(.now) where left_at is null and \(departed)"
            )
            return try connection.query(
                """
                select instance, coalesce(left_zone, ''), \(.age(of: "left_at")) from ring_epochs
                where \(departed) order by left_at, instance
                """
            ) { row in
                RingMember(
                    instance: try row.text(0),
                    address: "",
                    zone: try row.text(1),
                    state: .leaving,
                    tokens: [],
                    heartbeatAge: try row.age(2)
                )
            }
        }
    }

    /// Returns all members of the ring with their tokens.
    ///
    /// A member's tokens are read from the database only if this process has not cached them.
    package func members() async throws -> [RingMember] {
        try await read(.cluster) { [memory] connection in
            var members = try connection.query(
                "select \(RingMember.columns) from ring_members order by instance",
                RingMember.init
            )
            try Self.addTokens(to: &members, memory, connection)
            memory.knownTokens.withLock { [members] in $0.keep(only: members) }
            return members
        }
    }

    /// Reads the changes of the ring; see `RingChanges`.
    ///
    /// The result has the rows of the members that `request` selects, and a summary of all other members. A single
    /// statement reads the rows and the summary, so that they are consistent with each other.
    package func changes(_ request: RingChanges.Request) async throws -> RingChanges {
        let named = SQLStatement.list((request.instances + [""]).map { "\($0)" })
        return try await read(.cluster) { [memory] connection in
            let rows = try connection.query(
                """
                with limits as materialized (
                    select \(.ago(milliseconds: request.heartbeatAge)) as beaten,
                        \(.ago(milliseconds: request.registeredAge)) as registered
                ), marked as materialized (
                    select ring_members.*, state = 'ACTIVE' and heartbeat_at >= beaten and gap_start is null
                        and stored_through is not null and coalesce(placed_at, registered_at) <= registered
                        and stalled_tenants is null and instance not in (\(named)) as is_steady
                    from ring_members, limits
                ), rest as (
                    select count(*) as members, cast(coalesce(sum(epoch), 0) as bigint) as epochs,
                        min(heartbeat_at) as oldest_heartbeat, min(stored_through) as oldest_stored
                    from marked where is_steady
                )
                select \(RingMember.columns), members, epochs, coalesce(\(.age(of: "oldest_heartbeat")), 0),
                    coalesce(\(.age(of: "oldest_stored")), 0)
                from rest left join marked on not is_steady order by instance
                """
            ) { row -> (member: RingMember?, rest: RingChanges.Rest) in
                var rest = RingChanges.Rest()
                rest.count = try row.count(22)
                rest.epochSum = try row.integer(23)
                rest.heartbeatAge = try row.age(24)
                rest.unstoredAge = try row.age(25)
                return (try row.optionalInteger(5) == nil ? nil : try RingMember(row), rest)
            }
            var members = rows.compactMap(\.member)
            try Self.addTokens(to: &members, memory, connection)
            return RingChanges(members: members, rest: rows[0].rest)
        }
    }

    private static func addTokens(
        to members: inout [RingMember],
        _ memory: StoreMemory,
        _ connection: Connection
    ) throws {
        let known = memory.knownTokens.withLock { $0 }
        var unknown: [Int] = []
        for index in members.indices {
            if let tokens = known.tokens(of: members[index]) {
                members[index].tokens = tokens
            } else {
                unknown.append(index)
            }
        }
        guard !unknown.isEmpty else { return }
        try readTokens(of: unknown, in: &members, connection)
        memory.knownTokens.withLock { [members] known in
            for index in unknown { known.note(members[index]) }
        }
    }

    /// - Parameter indices: The members whose tokens are needed, ascending.
    private static func readTokens(
        of indices: [Int],
        in members: inout [RingMember],
        _ connection: Connection
    ) throws {
        let instances = SQLStatement.list(indices.map { "\(members[$0].instance)" })
        let rows = try connection.query(
            """
            select instance, epoch, tokens from ring_members
            where instance in (\(instances)) order by instance
            """
        ) { row in
            (instance: try row.text(0), epoch: try row.integer(1), tokens: try row.tokens(2))
        }
        // `rows` lists the members in the same order as `indices`, so walk through both together. Skip any member that
        // has no row, which means that it was deleted after `members` was read.
        var rest = rows[...]
        for index in indices {
            guard let row = rest.first, row.instance == members[index].instance else { continue }
            members[index].epoch = row.epoch
            members[index].tokens = row.tokens
            rest.removeFirst()
        }
    }

    /// Returns the `deletions_seen` that was saved when the instance left the ring.
    ///
    /// The result is nil if none was saved. For a member with tokens, it is also nil if there is no deletion request with
    /// a higher number.
    private static func unsettledDeparture(
        of member: RingMember,
        _ connection: Connection
    ) throws -> Int64? {
        let departures = try connection.query(
            """
            select deletions_seen from ring_epochs
            where instance = \(member.instance) and deletions_seen is not null \(.forUpdate)
            """
        ) { try $0.integer(0) }
        guard let seen = departures.first else { return nil }
        // Deletions do not wait for a member without tokens, so it may still miss one while it replays its log.
        guard !member.tokens.isEmpty else { return seen }
        let later = try connection.query(
            "select number from deletions where number > \(seen) limit 1"
        ) { try $0.integer(0) }
        return later.isEmpty ? nil : seen
    }

    private static func epoch(of member: RingMember, _ connection: Connection) throws -> Int64? {
        try connection.query(
            "select epoch from ring_members where instance = \(member.instance)"
        ) { try $0.integer(0) }.first
    }
}

extension RingMember {
    /// All columns except tokens and deletions.
    fileprivate static let columns: SQLStatement = """
        instance, address, http_address, zone, state, epoch, \(.age(of: "heartbeat_at")),
        \(.age(of: "stored_through")), (select id from cluster), coalesce(log_id, ''),
        \(.age(of: "registered_at")), \(.age(of: "gap_start")), \(.age(of: "gap_end")), log_stamp,
        \(.age(of: "coalesce(placed_at, registered_at)")), replication_factor, poll_interval, heartbeat_interval,
        \(.age(of: "zone_since")), \(.age(of: "coalesce(was_stored_through, registered_at)")),
        \(.age(of: "others_stored_through")), stalled_tenants
        """

    fileprivate init(_ row: any SQLRow) throws {
        let instance = try row.text(0)
        let stateName = try row.text(4)
        guard let state = MemberState(rawValue: stateName) else {
            throw StoreError.corrupt("ring member \"\(instance)\" has the state \"\(stateName)\"")
        }
        self.init(
            instance: instance,
            address: try row.text(1),
            httpAddress: try row.text(2),
            zone: try row.text(3),
            state: state,
            tokens: [],
            epoch: try row.integer(5),
            heartbeatAge: try row.age(6),
            unstoredAge: try row.optionalInteger(7).map { max(0, $0) }
        )
        cluster = try row.text(8)
        logID = try row.text(9)
        logStamp = try row.integer(13)
        registeredAge = try row.age(10)
        placedAge = try row.age(14)
        zoneAge = try row.optionalInteger(18).map { max(0, $0) }
        if unstoredAge == nil { formerUnstoredAge = try row.age(19) }
        if try row.optionalInteger(15) != nil {
            settings = SharedSettings(
                replicationFactor: try row.count(15),
                pollInterval: try row.integer(16),
                heartbeatInterval: try row.integer(17)
            )
        }
        if try row.optionalInteger(20) != nil {
            stalled = StalledFlushes(
                tenants: try row.text(21).split(separator: ",").map(String.init),
                othersUnstoredAge: try row.age(20)
            )
        }
        if try row.optionalInteger(11) != nil {
            gap = LogGap(startAge: try row.age(11), endAge: try row.age(12))
        }
    }
}
