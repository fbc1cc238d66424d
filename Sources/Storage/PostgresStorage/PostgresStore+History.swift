package import ClusterInterface
package import MetricsModel
import StorageSchema

/// The tables `store_terms` and `unchecked_ingesters`.
extension PostgresStore: StoreHistory {
    /// The name of the lock for changes to `store_terms` and `unchecked_ingesters`.
    ///
    /// Two kinds of change do not take the lock: advancing a term's progress, and recording that an ingester has been
    /// checked.
    private static let historyLock = "store terms"
    static let now = SQLStatement.milliseconds(of: "clock_timestamp()")

    package var currentTerm: String? { database.currentTerm }

    package func status(advancing: StoreStatus.Advance) async throws -> StoreStatus {
        if advancing == .never,
            let status = try await read(.allTenants, { try Self.status(isMarkNew: false, $0) })
        {
            return status
        }
        return try await write(.allTenants) { connection in
            let isNew = try Self.recordTerm(connection) || Self.advance(advancing, connection)
            guard let status = try Self.status(isMarkNew: isNew, connection) else {
                throw StoreError.missing("term \(connection.term)")
            }
            return status
        }
    }

    package func progress(ofTerms terms: [String]) async throws -> [String: Int64] {
        try await read(.cluster) { connection in
            let rows = try connection.query(
                "select term, progress from store_terms where term = any(\(.texts(terms)))"
            ) { (try $0.text(0), try $0.integer(1)) }
            return Dictionary(rows, uniquingKeysWith: max)
        }
    }

    package func noteWentBack() async throws {
        try await write(.allTenants) { try Self.noteWentBack($0) }
    }

    static func noteWentBack(_ connection: PostgresConnection) throws {
        try connection.lock(historyLock)
        try recordTerm(connection)
        let isFirst = try connection.execute(
            """
            update store_terms set went_back_at = \(now)
            where term = \(connection.term) and went_back_at is null
            """
        )
        if isFirst == 1 {
            try connection.execute("select skip_known_numbers()")
            try connection.restartRetentionDelays()
            try recordInterruptedDeletions(connection)
        }
        try connection.execute("update unchecked_ingesters set went_back = true, since = \(now)")
    }

    package func noteChecked(_ instance: String, in term: String, isComplete: Bool) async throws {
        try await write(.cluster) { connection in
            guard connection.term == term else { return }
            let change: SQLStatement =
                isComplete
                ? "delete from unchecked_ingesters"
                : "update unchecked_ingesters set cannot_tell = true"
            try connection.execute("\(change) where instance = \(instance)")
        }
    }

    package func absentBlocks(_ ids: [BlockID], of tenant: TenantID) async throws -> [BlockID] {
        guard !ids.isEmpty else { return [] }
        let found = try await read(.tenant(tenant)) { connection in
            try connection.query(
                """
                select block_id from blocks
                where tenant_id = \(tenant) and block_id in (\(.list(ids.map { "\($0)" })))
                """
            ) { try $0.id(0) }
        }
        let present = Set(found)
        return ids.filter { !present.contains($0) }
    }

    package func deletions(requestedSince time: Int64, limit: Int) async throws -> [SeriesDeletion]
    {
        try await read(.allTenants) { connection in
            try connection.query(
                """
                select tenant_id, number, selectors, start_time, end_time,
                    \(.milliseconds(of: "requested_at"))
                from deletions where requested_at >= \(Self.stored(time))
                order by requested_at desc limit \(limit)
                """
            ) { row in
                SeriesDeletion(
                    tenant: try row.tenant(0),
                    number: try row.integer(1),
                    selectors: try row.texts(2),
                    range: try row.range(3, 4),
                    requestedAt: try row.integer(5)
                )
            }
        }
    }

    package func orderAgain(_ deletion: SeriesDeletion) async throws -> Bool {
        let (tenant, range, time) = (deletion.tenant, deletion.range, deletion.requestedAt)
        return try await write(.tenant(tenant)) { connection in
            try connection.lock(Self.historyLock)
            // Take the lock that is also taken to add a new deletion request, so that the tenant's requests commit in
            // the order of their numbers.
            try connection.lock("deletions/\(tenant.name)")
            let inserted = try connection.execute(
                """
                insert into deletions
                    (tenant_id, number, selectors, start_time, end_time, requested_at, is_repeated)
                select \(tenant), \(try connection.next(.deletionNumbers)),
                    \(.texts(deletion.selectors)), \(range.start), \(range.end), \(Self.stored(time)), true
                where not exists (select 1 from store_terms where restored_at >= \(time))
                    and not exists (select 1 from deletions
                        where tenant_id = \(tenant) and selectors = \(.texts(deletion.selectors))
                            and start_time = \(range.start) and end_time = \(range.end)
                            and \(.milliseconds(of: "requested_at")) = \(time))
                """
            )
            guard inserted == 1 else { return false }
            try Self.record(
                DataLoss(repeatingDeletionOf: tenant, in: range),
                isNew: true,
                connection
            )
            return true
        }
    }

    /// Declares the state of this database authoritative after a restore.
    ///
    /// Afterwards, processes use this database even if they know of a later timeline. Ingesters also stop resubmitting
    /// the deletion requests that are missing from this database.
    ///
    /// - Returns: The number of pending deletion requests that ingesters had already resubmitted. This call withdraws
    ///   those requests.
    package func acceptAsRestored() async throws -> Int {
        try await write(.allTenants) { connection in
            try connection.lock(Self.historyLock)
            try Self.recordTerm(connection)
            try connection.execute(
                "update store_terms set restored_at = \(Self.now) where term = \(connection.term)"
            )
            // `is_doubtful` marks the ingesters whose commits may have been lost unnoticed in a failover. Clear the
            // mark, because the operator already knows that the database was rolled back, and the restore procedure
            // deals with absent ingesters.
            try connection.execute("update unchecked_ingesters set is_doubtful = false")
            // Withdraw the resubmitted deletion requests that are still pending. Each resubmission also recorded a
            // possible data loss. Keep those loss records, because they may have been merged with records of real
            // losses.
            return try connection.execute(
                "delete from deletions where is_repeated and phase = 'ordered'"
            )
        }
    }

    /// Records a possible data loss for each deletion request whose progress may have been lost in a database rollback.
    ///
    /// For each deletion request, ingesters flush their samples, and the database records that they have done so. If a
    /// rollback loses that record, samples written after the flush cannot be told apart from older samples. The
    /// deletion may then remove both.
    ///
    /// A loss is also recorded for every request that is newer than the oldest pending request. The reason is that
    /// ingesters store blocks again after a rollback, and these newer requests apply to those blocks too.
    private static func recordInterruptedDeletions(_ connection: PostgresConnection) throws {
        // The last condition selects the requests that finished during the current term. It uses the highest `progress`
        // of the earlier terms, which is roughly a timestamp, as the start of the current term. A `progress` value that
        // is in the future comes from a wrong clock, so the query replaces it with 0.
        let losses = try connection.query(
            """
            select tenant_id, start_time, end_time from deletions
            where finished_at is null
                or number > (select min(number) from deletions where phase = 'ordered')
                or \(.milliseconds(of: "finished_at")) >=
                    (select max(case when progress <= \(now) + \(LostRegistration.margin) then progress else 0 end)
                        from store_terms where term <> \(connection.term))
            order by number
            """
        ) { DataLoss(repeatingDeletionOf: try $0.tenant(0), in: try $0.range(1, 2)) }
        for loss in losses { try record(loss, isNew: true, connection) }
    }

    /// Records the current term (see ``StoreHistory``), and adds the ingesters that must be checked for lost commits to
    /// `unchecked_ingesters`.
    ///
    /// Every ingester that was on the ring when the previous term ended is added, even an ingester that seems dead.
    /// Such an ingester may have come back and flushed blocks whose commits were then lost.
    ///
    /// - Returns: false if the term was already recorded.
    @discardableResult
    private static func recordTerm(_ connection: PostgresConnection) throws -> Bool {
        func exists() throws -> Bool {
            try connection.execute("select 1 from store_terms where term = \(connection.term)") > 0
        }
        guard try !exists() else { return false }
        try connection.lock(historyLock)
        guard try !exists() else { return false }
        try connection.raiseSequences()
        try connection.execute(
            "delete from unchecked_ingesters where not (went_back or is_doubtful)"
        )
        try connection.execute("update unchecked_ingesters set since = \(now), end_time = \(now)")
        // The subquery finds the `progress` of the previous term, which is the only term whose `timeline` is still set.
        // If no term has a timeline, the subquery takes the highest `progress` instead.
        //
        // That `progress` is in the future if the clock has been set back, so cap `reached` just below the current
        // time. An ingester concludes that it knows all its flushes if its `FlushNotes.completeSince` is at most
        // `reached`. Without the cap, an ingester with a new disk, whose notes begin only in the new term, would pass
        // that test.
        try connection.execute(
            """
            insert into unchecked_ingesters (instance, start_time, end_time, reached, since)
            select instance, \(.milliseconds(of: "coalesce(stored_through, registered_at)")), \(now),
                least(reached, \(now) - 1), \(now)
            from ring_members, (
                select coalesce(max(progress) filter (where timeline is not null), max(progress))
                from store_terms
            ) as earlier (reached)
            where reached is not null
            on conflict (instance) do nothing
            """
        )
        try connection.execute(
            "update unchecked_ingesters set is_doubtful = true where \(connection.hasUnrecordedFailover)"
        )
        // A failover is detected by finding a recorded term with a different timeline. Clear the timelines of all
        // earlier terms, so that each failover is detected only once, and so that the latest term can be found without
        // a clock.
        try connection.execute("update store_terms set timeline = null where timeline is not null")
        try connection.execute(
            """
            insert into store_terms (term, progress, timeline)
            values (\(connection.term), \(now), \(connection.timeline))
            """
        )
        return true
    }

    /// Advances the `progress` of the current term, which marks how far the database has come in that term; see
    /// `StoreMark`.
    ///
    /// - Returns: Whether `progress` was advanced. The result is false if `advancing` is `.never`, or if it is `.ifOld`
    ///   and the stored value is less than a second old. It is also false if another process is advancing the value at
    ///   the same time.
    private static func advance(
        _ advancing: StoreStatus.Advance,
        _ connection: PostgresConnection
    ) throws -> Bool {
        guard advancing != .never else { return false }
        let condition: SQLStatement =
            advancing == .ifOld ? "and abs(\(now) - progress) >= 1000" : ""
        // `coalesce` fills in the timeline, which is missing if an earlier version of Engram recorded the term.
        return try connection.execute(
            """
            update store_terms set progress = greatest(progress + 1, \(now)),
                timeline = coalesce(timeline, \(connection.timeline))
            where term = (select term from store_terms
                where term = \(connection.term) \(condition) for update skip locked)
            """
        ) == 1
    }

    /// - Returns: nil if the term is not recorded.
    private static func status(
        isMarkNew: Bool,
        _ connection: PostgresConnection
    ) throws -> StoreStatus? {
        // The `+ 0` makes the planner use the index of pending requests instead of the index on `number`.
        var status = try connection.query(
            """
            select progress, \(now), went_back_at,
                coalesce((select min(number + 0) - 1 from deletions where phase = 'ordered'),
                    (select max(number) from deletions), 0)
            from store_terms where term = \(connection.term)
            """
        ) { row in
            StoreStatus(
                mark: StoreMark(term: connection.term, progress: try row.integer(0)),
                isMarkNew: isMarkNew,
                now: try row.integer(1),
                wentBackAt: try row.optionalInteger(2),
                deletionsSeen: try row.integer(3)
            )
        }.first
        status?.unchecked = try connection.query(
            """
            select instance, start_time, end_time, reached, since, went_back::integer,
                cannot_tell::integer, is_doubtful::integer,
                (instance in (select ring_members.instance from ring_members))::integer
            from unchecked_ingesters order by instance
            """
        ) { row -> StoreStatus.Unchecked in
            var ingester = StoreStatus.Unchecked(
                instance: try row.text(0),
                range: try row.range(1, 2),
                reached: try row.integer(3),
                since: try row.integer(4),
                wentBack: try row.integer(5) == 1,
                cannotTell: try row.integer(6) == 1
            )
            ingester.isDoubtful = try row.integer(7) == 1
            ingester.hasLeftRing = try row.integer(8) == 0
            return ingester
        }
        return status
    }

    /// Converts milliseconds since the Unix epoch to a `timestamptz` expression.
    private static func stored(_ time: Int64) -> SQLStatement {
        "(timestamptz 'epoch' + \(time) * interval '1 millisecond')"
    }
}
