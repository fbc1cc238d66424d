public import MetricsModel

/// Queries that the catalog answers without reading a block.
public protocol BlockCatalog: Sendable {
    /// One page of the tenants that have live or retired blocks, sorted by name.
    ///
    /// - Parameters:
    ///   - last: The last tenant of the previous page; nil for the first page.
    ///   - limit: The maximum number of tenants in the result; a shorter page is the last page.
    /// - Throws: ``StoreError``.
    func tenantsWithBlocks(after last: TenantID?, limit: Int) async throws -> [TenantID]

    /// The metrics of each of the tenant's blocks that overlaps the range, the oldest block first.
    ///
    /// - Throws: ``StoreError``.
    func metrics(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockMetrics]
}

/// The metrics of one block.
public struct BlockMetrics: Sendable, Equatable {
    /// The time range from the block's first sample to one past the last.
    public var range: TimeRange
    /// The block's metrics, in any order.
    public var metrics: [MetricSummary]

    public init(range: TimeRange, metrics: [MetricSummary]) {
        self.range = range
        self.metrics = metrics
    }
}
