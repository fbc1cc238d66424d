package import ClusterInterface

extension SQLStore {
    /// The count and size of all blocks in the bucket, live or retired.
    package func movedTotal() async throws -> BlockTotal {
        try await total(where: "object_key is not null")
    }

    /// The count and total size of the blocks that are due to move into the bucket and were stored at least `age` ago.
    ///
    /// A block is due to move if `ObjectCatalog.blocksToMove(endingBy:limit:)` selects it.
    package func totalToMove(
        endingBy time: Int64,
        storedFor age: Duration = .zero
    ) async throws -> BlockTotal {
        try await total(
            where: "\(SQLObjectCatalog<Self>.isDue(endingBy: time)) and created_at <= \(.ago(age))"
        )
    }

    private func total(where condition: SQLStatement) async throws -> BlockTotal {
        try await read(.allTenants) { connection in
            try connection.query(
                "select count(*), cast(coalesce(sum(size), 0) as bigint) from blocks where \(condition)"
            ) { BlockTotal(count: try $0.count(0), size: try $0.count(1)) }.first ?? BlockTotal()
        }
    }
}
