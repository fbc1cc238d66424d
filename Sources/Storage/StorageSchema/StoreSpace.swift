/// The space that the bytes of blocks take in PostgreSQL.
package struct StoreSpace: Sendable, Equatable {
    /// The total size in bytes of the live and retired blocks that are not in a bucket.
    package var blockSize: Int
    /// The total size in bytes of all partitions of `block_pages` with their indexes, plus `block_pages_copy` if it
    /// exists.
    package var tableSize: Int
    /// Whether the partitions are in a logical replication publication, in which case they are not shrunk.
    package var isPublished: Bool

    package init(blockSize: Int, tableSize: Int, isPublished: Bool = false) {
        self.blockSize = blockSize
        self.tableSize = tableSize
        self.isPublished = isPublished
    }
}

extension SQLStore {
    /// Measures the space that blocks take in PostgreSQL; nil for SQLite, whose file shrinks as a whole.
    package func space() async throws -> StoreSpace? {
        try await read(.allTenants) { connection in
            guard connection.dialect == .postgres else { return nil }
            return try connection.query(
                """
                select (select coalesce(sum(size), 0)::bigint from blocks where object_key is null),
                    (select coalesce(sum(pg_total_relation_size(inhrelid)), 0)::bigint
                        + coalesce(pg_total_relation_size(to_regclass('block_pages_copy')), 0)
                        from pg_inherits where inhparent = 'block_pages'::regclass),
                    exists (select from pg_publication_tables
                        where schemaname = current_schema() and tablename ~ '^block_pages')::integer
                """
            ) {
                StoreSpace(
                    blockSize: try $0.count(0),
                    tableSize: try $0.count(1),
                    isPublished: try $0.integer(2) == 1
                )
            }.first
        }
    }
}
