public import MetricsModel

/// Stores deletion requests, and reports which data a tenant has.
///
/// Every call throws ``StoreError``.
public protocol DeletionStore: Sendable {
    /// Commits a deletion request, which applies to all queries that begin later.
    ///
    /// - Returns: The request, with the number and the request time that the store has assigned.
    func order(
        _ selectors: [String],
        of tenant: TenantID,
        in range: TimeRange
    ) async throws -> SeriesDeletion

    /// The tenant's deletions that are not processed yet and overlap a range, sorted by number.
    func deletionsInForce(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion]

    /// Returns the deletions that a query needs for a time range, sorted by number.
    ///
    /// A query reads them before it lists its blocks.
    ///
    /// The result contains all of ``deletionsInForce(of:overlapping:)``. It may also contain the tenant's newest
    /// processed deletion, even if that deletion lies outside the range. If a processed deletion overlaps the range,
    /// the result is guaranteed to contain that deletion or a newer processed one.
    func latestDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion]

    /// All deletions of the tenant that overlap a range, processed ones included, sorted by number.
    func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion]

    /// One page of ``deletions(of:overlapping:)``: the first `limit` deletions with a number above `number`.
    func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after number: Int64,
        limit: Int
    ) async throws -> [SeriesDeletion]

    /// The tenant's newest deletions, processed ones included, newest first.
    func deletions(of tenant: TenantID, limit: Int) async throws -> [SeriesDeletion]

    /// The tenants with deletions that are not processed yet, sorted by name.
    func tenantsWithDeletions() async throws -> [TenantID]

    /// Moves a deletion on to a later phase.
    ///
    /// Nothing happens if the deletion does not exist or is already in a later phase. A deletion can become processed
    /// only after every live block in its range has seen it (see ``BlockRecord/deletionsSeen``).
    ///
    /// - Returns: Whether the phase has changed.
    @discardableResult
    func advance(_ deletion: SeriesDeletion, to phase: SeriesDeletion.Phase) async throws -> Bool

    /// The tenant's live blocks that overlap a time range and still need a deletion applied to them, oldest first.
    ///
    /// `deletion` is the number of the deletion request.
    ///
    /// - Parameter limit: Largest number of rows in the result.
    func blocks(
        of tenant: TenantID,
        overlapping range: TimeRange,
        notSeen deletion: Int64,
        limit: Int
    ) async throws -> [BlockRecord]

    /// Replaces a block by blocks without the deleted samples.
    ///
    /// - Parameters:
    ///   - children: The staged replacement blocks. Pass an empty list if no samples are left, or the parent itself if
    ///     no sample was deleted from it.
    ///   - seen: The number of the newest deletion that was applied.
    ///   - removed: The number of samples that each deletion removed, keyed by the deletion's number.
    /// - Throws: ``StoreError/leaseLost(_:)``, ``StoreError/notLive(_:)``, ``StoreError/missing(_:)``; then nothing has
    ///   changed.
    func rewrite(
        _ parent: BlockRecord,
        as children: [BlockRecord],
        seen: Int64,
        removed: [Int64: Int],
        under lease: Lease,
        grace: Duration
    ) async throws

    /// The number of rows that a tenant has, by table; tables without rows are included.
    func rowCounts(of tenant: TenantID) async throws -> [String: Int]
}

extension DeletionStore {
    public func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after number: Int64,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        let all = try await deletions(of: tenant, overlapping: range)
        return Array(all.drop { $0.number <= number }.prefix(limit))
    }
}
