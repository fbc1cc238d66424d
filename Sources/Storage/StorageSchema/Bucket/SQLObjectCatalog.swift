package import ClusterInterface
import MetricsModel
import Synchronization

extension SQLStore {
    package var objectCatalog: any ObjectCatalog { SQLObjectCatalog(store: self) }

    /// Sets the bucket from which the store reads blocks that were moved out of the database.
    package func readMovedBlocks(from bucket: any ObjectStore) {
        memory.bucket.withLock { $0 = bucket }
    }
}

/// The SQL implementation of `ObjectCatalog`, which tracks the objects in the bucket.
///
/// It uses the tables `bucket`, `bucket_objects`, `released_objects` and `recovered_deletions`, and the columns of
/// `blocks` that refer to a block's object.
struct SQLObjectCatalog<Store: SQLStore>: ObjectCatalog {
    let store: Store

    /// The maximum number of blocks in one statement; both databases limit the number of parameters.
    private static var maximumIDs: Int { 1000 }

    func state() async throws -> BucketState {
        try await store.read(.allTenants) { connection in
            let identity = try store.identity(connection)
            let rows = try connection.query(
                """
                select store_id, location, is_moved_back, \(.age(of: "sweep_began_at")),
                    \(.age(of: "sweep_finished_at")), missing_count, missing_example,
                    former_stores, ownership, unknown_count, sweep_term, \(.nowMilliseconds),
                    (select \(.milliseconds(of: "min(applied_at)")) from schema_migrations), sweep_by_owner
                from bucket
                """
            ) { row in
                var state = BucketState(
                    keys: ObjectKeys(store: try row.text(0), formerStores: try row.texts(7))
                )
                state.location = try row.text(1)
                state.isMovedBack = try row.integer(2) != 0
                state.sweepBeganAge = try row.optionalInteger(3)
                state.sweepFinishedAge = try row.optionalInteger(4)
                state.missingCount = try row.count(5)
                state.missingExample = try row.text(6)
                state.ownership = try row.text(8)
                state.unknownCount = try row.count(9)
                state.database = identity
                state.isSweptByOwner = try row.integer(13) == 1
                state.isSweptInTerm = try row.text(10) == identity.term
                (state.now, state.createdAt) = (try row.integer(11), try row.integer(12))
                return state
            }
            guard var state = rows.first else { throw StoreError.missing("the row of bucket") }
            state.movedBlock = try Self.movedBlocks(after: "", limit: 1, connection).first
            state.damagedBlocks = try Self.records(
                """
                from blocks where state = 'live' and object_key is not null and is_damaged = 1
                order by object_key limit 1000
                """,
                connection
            )
            return state
        }
    }

    func setOwnership(_ ownership: String, replacing old: String) async throws -> Bool {
        try await store.write(.cluster) {
            try $0.execute("update bucket set ownership = \(ownership) where ownership = \(old)")
                == 1
        }
    }

    func movedTotal() async throws -> BlockTotal { try await store.movedTotal() }

    func readFromDatabase(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        try await store.bodies.read(wanted)
    }

    func currentRecords(of blocks: [BlockRecord]) async throws -> [BlockRecord] {
        guard let tenant = blocks.first?.tenant else { return [] }
        return try await store.read(.tenant(tenant)) { connection in
            try stride(from: 0, to: blocks.count, by: Self.maximumIDs).flatMap { first in
                let ids = SQLStatement.list(
                    blocks[first...].prefix(Self.maximumIDs).map { "\($0.id)" }
                )
                return try Self.records(
                    "from blocks where tenant_id = \(tenant) and block_id in (\(ids))",
                    connection
                )
            }
        }
    }

    static func movedBlocks(
        after key: String,
        limit: Int,
        _ connection: Store.Connection
    ) throws -> [BlockRecord] {
        try records(
            "from blocks where object_key > \(key) order by object_key limit \(limit)",
            connection
        )
    }

    /// - Parameter source: The rest of the statement, starting with its `from` clause.
    static func records(
        _ source: SQLStatement,
        _ connection: Store.Connection
    ) throws -> [BlockRecord] {
        try connection.query("select \(BlockRecord.columns), blocks.tenant_id \(source)") {
            try BlockRecord($0, of: try $0.tenant(11))
        }
    }

    static func list(_ keys: [String]) -> SQLStatement { .list(keys.map { "\($0)" }) }

    /// The SQL condition that matches a block's row only if its `object_key` is still the one in `block`.
    static func names(_ block: BlockRecord) -> SQLStatement {
        "tenant_id = \(block.tenant) and block_id = \(block.id) and object_key = \(block.objectKey ?? "")"
    }

    /// Locks the row of the table `bucket` until the transaction ends, if the row meets `condition`.
    ///
    /// - Returns: Whether the row meets the condition.
    static func lockBucket(
        if condition: SQLStatement,
        _ connection: Store.Connection
    ) throws -> Bool {
        try !connection.query("select 1 from bucket where \(condition) \(.forUpdate)") { _ in true }
            .isEmpty
    }
}
