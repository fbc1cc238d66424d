package import ClusterInterface
package import MetricsModel

/// The storage for the bytes of blocks; the catalog in the database says which blocks exist.
///
/// The catalog must never list a block whose bytes are missing. So `put` and `delete` receive the catalog's transaction
/// as a closure, and decide when to run it. They pass the transaction a second closure, `step`, which the transaction
/// calls before it commits.
///
/// An implementation that keeps the bytes in the same database writes or deletes them in `step`. An implementation that
/// keeps the bytes elsewhere writes them before the transaction or deletes them after it, and its `step` does nothing.
package protocol BlockBodies<Connection>: Sendable {
    associatedtype Connection: SQLConnection

    /// Stores the bytes of a block.
    ///
    /// - Parameter transaction: Adds the block to the catalog, and calls `step` if the catalog did not have it yet.
    func put<Value>(
        _ block: NewBlock,
        transaction: (_ step: @escaping @Sendable (Connection) throws -> Void) async throws -> Value
    ) async throws -> Value

    /// Reads byte ranges from blocks of one tenant; the result has the same form as that of `BlockStore.read(_:)`.
    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]]

    /// Deletes the bytes of blocks.
    ///
    /// - Parameter transaction: Removes blocks from the catalog, calls `step` for each, and returns the removed blocks.
    func delete(
        transaction: (_ step: @escaping @Sendable (StoredBody, Connection) throws -> Void)
            async throws -> [StoredBody]
    ) async throws -> [StoredBody]
}

/// Identifies the stored bytes of a block.
package struct StoredBody: Sendable {
    package let tenant: TenantID
    package let id: BlockID
    /// The time of the block's first sample, in milliseconds.
    package let start: Int64
    package let size: Int
}
