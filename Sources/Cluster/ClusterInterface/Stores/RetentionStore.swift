package import MetricsModel

/// The store's records of each tenant's retention policies, of the data removed so far, and of storage usage.
///
/// Every call throws ``StoreError``.
package protocol RetentionStore: Sendable {
    func history(of tenant: TenantID) async throws -> RetentionHistory

    /// Records `policy` as the tenant's current policy, as ``RetentionHistory/recording(_:)`` does, and returns the new
    /// history.
    ///
    /// Concurrent calls for one tenant take effect one after the other.
    func record(_ policy: RetentionPolicy, of tenant: TenantID) async throws -> RetentionHistory

    /// Records that a policy is about to remove series.
    ///
    /// The store keeps one record per tenant and policy, with the latest ``AppliedRetention/time``. The record never
    /// expires.
    func add(_ applied: AppliedRetention) async throws

    func appliedRetentions(of tenant: TenantID) async throws -> [AppliedRetention]

    /// When the last recovery from the bucket ended, in milliseconds since the Unix epoch; 0 if there was none.
    func lastRecovery() async throws -> Int64

    /// One page of the deletion requests that a recovery has found in the bucket, sorted by ``SeriesDeletion/name``.
    ///
    /// They are no longer applied, and ``DeletionStore`` does not list them.
    func recoveredDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after name: String,
        limit: Int
    ) async throws -> [SeriesDeletion]

    /// The tenant's live blocks whose last sample is in a range, oldest first.
    ///
    /// - Parameters:
    ///   - digests: Blocks that are marked with one of these digests are omitted; see ``mark(_:of:with:)``. The list
    ///     must not be empty.
    ///   - limit: Largest number of rows in the result.
    func blocks(
        of tenant: TenantID,
        endingIn range: TimeRange,
        notMarked digests: [Int64],
        limit: Int
    ) async throws -> [BlockRecord]

    /// Marks blocks with the digest of a set of expired series, to record that the blocks contain none of these series.
    ///
    /// See ``ExpiredSeries/digest``. The call needs no lease, because blocks never change and so the mark stays true.
    func mark(_ blocks: [BlockID], of tenant: TenantID, with digest: Int64) async throws

    /// The digests that ``mark(_:of:with:)`` has stored for the tenant's live blocks that overlap a range.
    ///
    /// Blocks without a mark are omitted.
    func marks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockID: Int64]

    /// One page of each tenant's storage usage, ordered by tenant.
    ///
    /// Only live blocks whose first sample is in the range are counted. Tenants without such blocks are omitted.
    ///
    /// - Parameters:
    ///   - last: The last tenant of the previous page; nil for the first page.
    ///   - limit: Largest number of tenants in the result.
    func usage(
        startingIn range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage]
}

/// A retention policy that has removed blocks, or some of their series.
package struct AppliedRetention: Sendable, Equatable {
    package let tenant: TenantID
    /// See ``RetentionPolicy/text``.
    package let text: String
    /// When the policy last removed something, in milliseconds since the Unix epoch.
    package let time: Int64

    package init(tenant: TenantID, text: String, time: Int64) {
        (self.tenant, self.text, self.time) = (tenant, text, time)
    }

    /// The name of this record in the bucket, which is a hash of the policy and does not depend on ``time``.
    package var name: String { BlockID(of: Array(text.utf8), tenant: tenant).description }

    package var digest: Int64 { RetentionPolicy.digest(of: text) }
}

/// The storage that a tenant's blocks use.
package struct StorageUsage: Sendable, Equatable {
    package let tenant: TenantID
    package let blockCount: Int
    package let sampleCount: Int
    /// The size in bytes.
    package let size: Int

    package init(tenant: TenantID, blockCount: Int, sampleCount: Int, size: Int) {
        self.tenant = tenant
        self.blockCount = blockCount
        self.sampleCount = sampleCount
        self.size = size
    }
}
