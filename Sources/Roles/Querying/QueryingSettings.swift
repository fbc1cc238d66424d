public import ClusterInterface
public import MetricsModel
package import Scheduling

/// How queries are run.
///
/// Times are milliseconds.
public struct QueryingSettings: Sendable {
    /// How far an instant selector looks back for a sample.
    public var lookbackDelta: Int64 = 300_000
    /// The step of a subquery that has none.
    public var defaultSubqueryStep: Int64 = 60_000
    /// The maximum duration of a query, including its time in the queue.
    public var timeout: Int64 = 120_000
    /// The maximum number of samples that one query may hold in memory.
    public var maximumSamples = 50_000_000
    /// The maximum number of bytes that one query may hold in memory.
    public var maximumQueryMemory = 4 << 30
    /// The maximum number of bytes that all queries together may hold in memory.
    public var maximumMemory = 8 << 30
    /// The maximum number of exemplars in one answer.
    public var maximumExemplars = 100_000
    /// The size in bytes of the cache of block pages.
    ///
    /// Other caches take additional memory in proportion to this size. The largest are the cache of block directories
    /// and the results cache, with a quarter of the size each.
    public var cacheSize = 256 << 20
    /// The approximate number of bytes of samples that a streaming read, such as remote read, holds in memory at a
    /// time.
    ///
    /// The read may hold a few copies of these samples, and a single series may exceed this size.
    package var readPartSize = 4 << 20
    /// The maximum number of queries that run at the same time; others wait.
    public var maximumConcurrent = 20
    /// The maximum number of queued queries per tenant, unless ``limits`` sets a smaller one; further queries are
    /// refused.
    public var maximumWaiting = Int.max
    /// The maximum number of worker threads that may be suspended in the middle of a query to let another tenant's
    /// query run.
    ///
    /// The pool needs these threads in addition to one for each core.
    public var maximumParked = 0
    /// Returns the executor that runs a tenant's queries, so that they do not hold up other tenants; nil for the
    /// default executor.
    public var executors: @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil }
    /// The process-wide record of each tenant's compute time; if nil, the querier creates its own record.
    ///
    /// ``executors`` add their compute time to the same record.
    package var use: TenantUse?
    /// The memory ledger of the process; if nil, the querier creates a separate ledger.
    package var ledger: MemoryLedger?
    /// The limits of tenants on their queries.
    public var limits = LimitsTable()
    /// The retention of tenants; expired samples are omitted from results even if their blocks still exist.
    public var retention = Retention.forever
    /// The store of pending retention changes and of the sizes of all tenants; nil if there is none.
    package var retentionStore: (any RetentionStore)?
    /// The recorded losses of samples, from which answers get their warnings; nil if losses are not recorded.
    public var losses: LossCopy?
    /// Waits until the ring may be used after a database failover; see `StoreFollower.awaitCheck(sleep:)`.
    package var awaitStoreCheck: @Sendable () async throws -> Void = {}

    /// The zone whose ingesters are asked for samples in preference to others; empty for no preference.
    package var zone = ""
    /// How long the catalog's blocks and deletions are cached; zero if each query reads them.
    package var catalogCacheTime = Duration.zero
    /// The queriers to which parts of large queries can be sent; nil if there are none.
    package var peers: QuerierPeers?
    /// The number of samples above which a query is large; each series counts as a hundred additional samples.
    package var largeQuerySize = 20_000_000
    /// The minimum number of candidate series in blocks for the fast path that counts series without decoding samples.
    ///
    /// With fewer series, the query reads samples as usual.
    package var fewestCounted = 10_000
    /// The age in milliseconds from which samples may have been moved to a bucket, where each read takes tens of
    /// milliseconds; nil without a bucket.
    package var bucketAge: Int64?
    /// Returns a warning if the catalog may lack blocks or deletions, because it was not compared with the bucket yet.
    package var bucketDoubt: @Sendable () async -> String? = { nil }

    /// Returns the current time in milliseconds since the Unix epoch, for decisions that depend on the age of samples.
    public var now: @Sendable () -> Int64 = { 0 }
    /// Called for each request that has ended.
    public var onFinished: @Sendable (FinishedQuery) -> Void = { _ in }

    /// The maximum number of series that one cardinality request may count; each series takes about 40 bytes of memory.
    public var maximumCountedSeries = 10_000_000
    /// The maximum stored size in bytes of the label pages that an estimate reads from one block.
    var maximumEstimateLabelSize = 32 << 20

    public init() {}
}
