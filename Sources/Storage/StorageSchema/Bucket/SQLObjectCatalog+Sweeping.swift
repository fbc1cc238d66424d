internal import ClusterInterface
internal import MetricsModel

extension SQLObjectCatalog {
    private static var isNamed: SQLStatement {
        "exists (select 1 from blocks where blocks.object_key = released_objects.object_key)"
    }

    /// The minimum time for which the row of a released object stays in `released_objects`.
    ///
    /// The row is kept because a delayed upload may still create the object, which must then be removed too.
    private static var memory: Duration { .seconds(7 * 86_400) }

    func beginSweep(_ sweep: String, found: String, isOwner: Bool) async throws -> Bool {
        try await store.write(.cluster) { connection in
            // Each sweep writes its name to the bucket, and `found` is the name that this sweep has read there. Check
            // whether this database knows that name. Normally `found` equals the column `sweep`, which holds the name
            // of the previous sweep. If the previous sweep stopped before it wrote its name, `found` instead equals the
            // column `sweep_found`, which holds the name that the previous sweep read.
            let isUnknown = try Self.lockBucket(
                if: "sweep <> \(found) and sweep_found <> \(found)",
                connection
            )
            let term = try store.identity(connection).term
            try connection.execute(
                """
                update bucket set sweep = \(sweep), sweep_found = \(found), sweep_began_at = \(.now),
                    sweep_term = case when sweep_term = \(term) then sweep_term else \(Self.begun(in: term)) end,
                    sweep_by_owner = \(isOwner ? 1 : 0)
                """
            )
            if isUnknown {
                try connection.execute("update released_objects set released_at = \(.now)")
            }
            return isUnknown
        }
    }

    /// The value of `sweep_term` during the first sweep of a database term (see ``StoreHistory``).
    private static func begun(in term: String) -> String { "begun in \(term)" }

    func lookUp(_ keys: [String]) async throws -> KnownObjects {
        guard !keys.isEmpty else { return KnownObjects() }
        return try await store.read(.allTenants) { connection in
            let isListed: SQLStatement = "object_key in (\(Self.list(keys)))"
            let named = try Self.records(
                "from blocks where \(isListed) order by object_key",
                connection
            )
            let term = try store.identity(connection).term
            let released = try connection.query(
                """
                select object_key, state, coalesce(import_term, \(term)) from released_objects
                where \(isListed) and not \(Self.isNamed) order by object_key
                """
            ) { (key: try $0.text(0), state: try $0.text(1), term: try $0.text(2)) }
            let uploading = released.filter { $0.state == "uploading" }
            return KnownObjects(
                named: named,
                released: released.map(\.key),
                uploading: uploading.map(\.key),
                earlierImports: uploading.filter { $0.term != term }.map(\.key)
            )
        }
    }

    func note(_ keys: [String], in sweep: String) async throws {
        guard !keys.isEmpty else { return }
        try await step(of: sweep) { connection in
            let rows = SQLStatement.list(keys.map { "(\($0))" })
            // Without `where 1 = 1`, SQLite would parse the `on` of `on conflict` as the start of a join condition.
            _ = try connection.execute(
                """
                insert into bucket_objects (object_key, sweep)
                select distinct column1, \(sweep) from (values \(rows)) listed where 1 = 1
                on conflict (object_key) do update set sweep = excluded.sweep
                """
            )
        }
    }

    func condemn(
        _ keys: [String],
        releasedFor age: Duration,
        in sweep: String
    ) async throws -> [String] {
        guard !keys.isEmpty else { return [] }
        return try await step(of: sweep) { connection in
            let isDue: SQLStatement =
                "object_key in (\(Self.list(keys))) and released_at <= \(.ago(age)) and not \(Self.isNamed)"
            try connection.execute(
                """
                update released_objects set state = 'marked', released_at = \(.now)
                where \(isDue) and state = 'uploading'
                """
            )
            return try connection.query(
                """
                update released_objects set state = 'marked' where \(isDue) and state <> 'uploading'
                returning object_key
                """
            ) { try $0.text(0) }.sorted()
        }
    }

    func blocks(unseenBy sweep: String, limit: Int) async throws -> [BlockRecord] {
        try await store.read(.allTenants) { connection in
            try Self.records(
                """
                from blocks where state = 'live' and object_key is not null and not exists (select 1 from bucket_objects
                    where bucket_objects.object_key = blocks.object_key and sweep = \(sweep))
                order by object_key limit \(limit)
                """,
                connection
            )
        }
    }

    func finishSweep(_ sweep: String, with result: SweepResult) async throws {
        try await step(of: sweep) { connection in
            try connection.execute("delete from bucket_objects where sweep <> \(sweep)")
            try connection.execute(
                """
                delete from released_objects where released_at < \(.ago(Self.memory)) and not exists (
                    select 1 from bucket_objects where bucket_objects.object_key = released_objects.object_key)
                """
            )
            let term = try store.identity(connection).term
            try connection.execute(
                """
                update bucket set sweep_finished_at = \(.now), missing_count = \(result.missingCount),
                    sweep_term = case when sweep_term = \(Self.begun(in: term)) then \(term) else sweep_term end,
                    missing_example = \(result.missingExample)
                """
            )
            try Self.note(result.unknown, connection)
        }
    }

    func blocks(uncheckedFor age: Duration, limit: Int) async throws -> [BlockRecord] {
        try await store.read(.allTenants) { connection in
            let now = try connection.query("select \(.nowMilliseconds)") { try $0.integer(0) }[0]
            return try Self.records(
                """
                from blocks where state = 'live' and object_key is not null
                    and checked_at <= \(now - Int64(age / .milliseconds(1)))
                order by checked_at limit \(limit)
                """,
                connection
            )
        }
    }

    func noteChecked(_ block: BlockRecord, isDamaged: Bool) async throws {
        try await store.write(.tenant(block.tenant)) { connection in
            _ = try connection.execute(
                """
                update blocks set checked_at = \(.nowMilliseconds), is_damaged = \(isDamaged ? 1 : 0)
                where \(Self.names(block))
                """
            )
        }
    }

    /// Runs one transaction of a sweep.
    ///
    /// The transaction locks the row of `bucket`, so no move of a block into the bucket can finish meanwhile.
    private func step<Value: Sendable>(
        of sweep: String,
        _ work: @escaping @Sendable (Store.Connection) throws -> Value
    ) async throws -> Value {
        try await store.write(.allTenants) { connection in
            guard try Self.lockBucket(if: "sweep = \(sweep)", connection) else {
                throw StoreError.leaseLost("sweep \(sweep)")
            }
            return try work(connection)
        }
    }
}
