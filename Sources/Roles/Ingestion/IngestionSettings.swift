package import ClusterInterface
package import Scheduling

/// Settings of an ingester; all times are in milliseconds.
public struct IngestionSettings: Sendable {
    /// Length of a block's window; windows are aligned to UTC.
    public var blockDuration: Int64 = 7_200_000
    /// Delay between the end of a window and its flush, for samples that arrive late.
    public var flushDelay: Int64 = 300_000
    /// The length of the period over which the flushes of different tenants are spread.
    public var flushSpread: Int64 = 300_000
    /// Delay between the flush of the ingester's own share of a window and the search for samples that no replica has
    /// stored.
    ///
    /// It should exceed the duration of a flush plus the clock skew. If a replica takes longer to store its share,
    /// other replicas store the same samples too.
    public var replicaDelay: Int64 = 120_000
    /// Maximum number of series in a block; a larger window becomes several blocks.
    public var maximumSeriesPerBlock = 200_000
    /// About how many bytes of memory a block may take while it is written; a larger window becomes several blocks.
    package var maximumBlockMemory = Int.max
    /// The approximate limit in bytes on the decoded samples of one series in one block.
    ///
    /// A series with more samples is split over several blocks.
    package var maximumSeriesSize = Int.max
    /// Maximum number of tenants; writes of further tenants are refused.
    public var maximumTenants = 100_000
    /// Maximum number of metrics with metadata for each tenant, even if its limits allow more.
    public var maximumMetadata = 1_000_000
    /// Maximum number of metadata entries for each metric, even if the limits allow more.
    public var maximumMetadataPerMetric = 1000
    /// How long metadata is kept after a client last sent it.
    public var metadataRetention: Int64 = 86_400_000

    /// Maximum memory of all heads in bytes; see ``Ingester/watchMemory()``.
    public var maximumMemory = 4 << 30
    /// The minimum number of sample bytes logged between checkpoints; see ``Ingester/checkpointIfDue()``.
    public var minimumLogPerCheckpoint = 4 << 20
    /// Maximum number of threads that read one large selection.
    public var readConcurrency = 1
    /// Size in bytes at which a piece of a streamed answer is sent.
    public var pieceSize = PackedSeries.pieceSize
    /// The memory ledger of the process; if nil, the ingester creates a separate ledger.
    package var ledger: MemoryLedger?
    /// Suspends a flush that has crashed the process twice.
    package var crashGuard = CrashGuard.none
    /// Returns the time of a monotonic clock, in milliseconds.
    package var uptime: @Sendable () -> Int64 = { [start = ContinuousClock.now] in
        Int64((ContinuousClock.now - start) / .milliseconds(1))
    }
    /// How long after a write a distributor can still withdraw it, in milliseconds; see `docs/design/merging.md`.
    package var withdrawalTime: Int64 = 1000
    /// Sleeps for the given duration.
    ///
    /// A flush calls this function before it stores a cut with recent samples, so that distributors can still withdraw
    /// samples that the other replicas refused.
    package var pause: @Sendable (Duration) async -> Void = { _ in }

    public init() {}
}
