public import MetricsModel

/// The operations that compaction needs from a store in addition to ``BlockStore``.
///
/// Compaction *retires* a block to hide it from new queries. The block's bytes stay readable until it is removed, so
/// queries that were planned before the retirement can still finish. All times are those of the store's clock; every
/// call throws ``StoreError``.
public protocol BlockMaintenance: BlockStore {
    /// The same as ``BlockCatalog/tenantsWithBlocks(after:limit:)``.
    ///
    /// It is declared twice, because adding a common parent protocol would change the public API of both protocols.
    func tenantsWithBlocks(after last: TenantID?, limit: Int) async throws -> [TenantID]

    /// One page of the live blocks with a level below `level`, across all tenants, sorted by tenant, start time and id.
    ///
    /// - Parameters:
    ///   - level: The exclusive upper bound on ``BlockRecord/level``; 1 or 2.
    ///   - last: The last block of the previous page; nil for the first page.
    ///   - limit: The maximum number of rows in the result.
    func liveBlocks(
        belowLevel level: Int,
        after last: BlockRecord?,
        limit: Int
    ) async throws -> [BlockRecord]

    /// Stores a block that queries do not find until ``replace(_:with:under:grace:)`` makes it live.
    ///
    /// A block that is already live stays as it is. One that never becomes live is removed after a day.
    /// - Throws: Also ``StoreError/leaseLost(_:)``.
    func stage(_ block: NewBlock, under lease: Lease) async throws

    /// Replaces old blocks (`parents`) by new blocks (`children`) in one transaction.
    ///
    /// The children become live and the parents are retired; a block that is in both lists stays live. Each child gets
    /// the level that its record in `children` has. If this throws, nothing has changed.
    ///
    /// - Parameter grace: How long the parents' bytes can still be read.
    /// - Throws: ``StoreError/leaseLost(_:)`` if the lease's epoch is not the current one,
    ///   ``StoreError/notLive(_:)`` if a parent is no longer live, ``StoreError/missing(_:)`` if a child does not exist.
    func replace(
        _ parents: [BlockRecord],
        with children: [BlockRecord],
        under lease: Lease,
        grace: Duration
    ) async throws

    /// Retires each live block of the lease's tenant if all samples in the block are older than `time`.
    ///
    /// - Parameter time: The cutoff in milliseconds; a block is retired if its range ends at or before this time.
    /// - Returns: The number of retired blocks.
    func retireBlocks(endingBy time: Int64, under lease: Lease, grace: Duration) async throws -> Int

    /// Deletes rows and bytes of a tenant's retired blocks after their grace period.
    ///
    /// - Parameter limit: Largest number of blocks in one call.
    func removeRetiredBlocks(of tenant: TenantID, limit: Int) async throws -> RemovedBlocks

    /// Does the regular work that the store needs, such as creating partitions and dropping empty ones.
    ///
    /// The work is done in short steps, and it is safe to call this method at any frequency.
    func maintain() async throws
}

/// The blocks that ``BlockMaintenance/removeRetiredBlocks(of:limit:)`` deleted.
public struct RemovedBlocks: Sendable, Equatable {
    public var count: Int
    /// The total size of the deleted blocks' bodies, in bytes.
    public var size: Int

    public init(count: Int = 0, size: Int = 0) {
        self.count = count
        self.size = size
    }
}
