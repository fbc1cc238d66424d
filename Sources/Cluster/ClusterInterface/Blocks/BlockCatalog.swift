public import MetricsModel

/// What the catalog tells without reading a block.
public protocol BlockCatalog: Sendable {
    /// Tenants that have blocks, live or retired, by name.
    ///
    /// - Parameters:
    ///   - last: Only tenants after this one; nil starts with the first.
    ///   - limit: Largest number of tenants in the result; fewer mean that there are no more.
    /// - Throws: ``StoreError``.
    func tenantsWithBlocks(after last: TenantID?, limit: Int) async throws -> [TenantID]

    /// The metrics of the tenant's blocks with samples in the range, the oldest block first.
    ///
    /// - Throws: ``StoreError``.
    func metrics(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockMetrics]
}

/// The metrics of one block.
public struct BlockMetrics: Sendable, Equatable {
    /// From the block's first sample to one past the last.
    public var range: TimeRange
    /// In any order.
    public var metrics: [MetricSummary]

    public init(range: TimeRange, metrics: [MetricSummary]) {
        self.range = range
        self.metrics = metrics
    }
}
