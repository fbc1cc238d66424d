package import ClusterInterface
package import MetricsModel

/// How blocks are merged.
///
/// Durations of type `Int64` are in milliseconds.
public struct CompactionSettings: Sendable {
    /// How often a process looks for blocks to merge or remove, with ``Compactor/runPass()``.
    public var interval: Duration = .seconds(300)
    /// How long ingesters may keep flushing blocks for a day or window after it has ended.
    public var delay: Int64 = 3_600_000
    /// The time after the end of a day during which many late samples are still expected for that day, in milliseconds.
    ///
    /// During this time, blocks with late samples are merged in batches.
    public var lateTime: Int64 = 36 * 3_600_000
    /// The maximum number of blocks that one merge reads.
    public var maximumInputs = 64
    /// The maximum number of series in one block.
    ///
    /// A merge with more series produces several blocks.
    public var maximumSeries = 1_000_000
    /// The approximate maximum size of a block, in bytes.
    ///
    /// A larger merge produces several blocks. A block is held in memory until it is complete, and needs twice its size
    /// while it is being finalized.
    public var maximumBlockSize = 128 << 20
    /// The approximate limit in bytes on the decoded samples of one series in one block.
    ///
    /// A series with more samples is split over several blocks.
    package var maximumSeriesSize = Int.max
    /// The limit in bytes on the directories of all input blocks together, if a merge has several input blocks.
    ///
    /// The same limit applies separately to the decoded samples that one series has in one input block.
    package var maximumInputSize = Int.max
    /// Called with each change in the memory use of a merge, in bytes; the number is negative if the use has shrunk.
    package var noteMemory: @Sendable (Int, TenantID) -> Void = { _, _ in }
    /// Suspends a merge that has crashed the process twice.
    package var crashGuard = CrashGuard.none
    /// Uploads the new blocks of days that belong in a bucket; nil if there is no bucket.
    package var uploader: BlockUploader?
    /// The zstd level for pages of merged blocks.
    ///
    /// Merged blocks are written once and kept long, so the level is higher than for flushes. Levels above 6 gain
    /// nothing.
    public var compressionLevel = 6
    /// How long the bytes of replaced blocks can still be read.
    ///
    /// Must be longer than the longest query.
    public var grace: Duration = .seconds(900)
    /// How long a lease lasts unless it is renewed.
    public var leaseDuration: Duration = .seconds(30)
    /// The maximum number of concurrent merges.
    public var concurrency = 1
    /// The name that operators see as the holder of the leases.
    public var holder = "compactor"

    public init() {}
}
