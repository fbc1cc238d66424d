public import Ingestion

/// Settings of an ingester that do not belong to its role, whose settings are in `Ingestion`.
public struct IngesterSettings: Sendable {
    /// When records of the write-ahead log reach the disk.
    public enum WALSync: String, Sendable, CaseIterable {
        /// Before the write is acknowledged; records that wait together share one `fsync`.
        case batch
        /// Every ``IngesterSettings/walSyncInterval``; a power failure loses the samples since.
        case interval
        /// When the kernel decides; a power failure loses more.
        case off
    }

    public var walSync = WALSync.batch
    /// Without effect unless ``walSync`` is `interval`.
    public var walSyncInterval = Duration.seconds(1)
    /// Bytes of memory for heads; 0 for a part of the available memory, see ``memoryShare``.
    public var maxMemory = 0
    /// How much of what is flushed stays on the local disk.
    public var keeping = FlushKeeper.Settings()

    /// By default, heads may use the available memory divided by this; the rest is for queries, flushes and the system.
    public static let memoryShare = 2
    /// The flushes of tenants are spread over the length of a window divided by this, but at most over 5 min.
    public static let flushesPerBlockDuration: Int64 = 24

    private static let ingesters: [Executable] = [.engram, .ingester]

    /// The section `ingester`.
    static let keys = [
        ConfigurationKey(
            "ingester.blockDuration",
            \.ingestion.blockDuration,
            .milliseconds(.seconds(60)...Duration.seconds(86_400)),
            for: ingesters,
            "Time range of a block. 24h must be a multiple of it. It must be the same in every ingester."
        ),
        ConfigurationKey(
            "ingester.walSync",
            \.ingester.walSync,
            .choice,
            for: ingesters,
            """
            When the write-ahead log is synced to disk: `batch` before a write is acknowledged, \
            `interval` every `ingester.walSyncInterval`, `off` never. All but `batch` can lose \
            acknowledged samples when the machine fails.
            """
        ),
        ConfigurationKey(
            "ingester.walSyncInterval",
            \.ingester.walSyncInterval,
            .duration(.milliseconds(10)...Duration.seconds(60)),
            for: ingesters,
            "How often the log is synced to disk if `ingester.walSync` is `interval`."
        ),
        ConfigurationKey(
            "ingester.flushDelay",
            \.ingestion.flushDelay,
            .milliseconds(.zero...Duration.seconds(3600)),
            for: ingesters,
            """
            How long after its end a window is flushed, so that delayed samples are still included. The flushes \
            of tenants are spread over a 24th of `ingester.blockDuration`, at most 5 min.
            """
        ),
        ConfigurationKey(
            "ingester.keepFlushed",
            \.ingester.keeping.duration,
            .milliseconds(.zero...Duration.seconds(86_400)),
            for: ingesters,
            """
            How long flushed blocks stay on the local disk, so that they can be stored again if PostgreSQL \
            loses them in a failover. It should be longer than standbys lag; 0 keeps none.
            """
        ),
        ConfigurationKey(
            "ingester.keepFlushedSize",
            \.ingester.keeping.maximumSize,
            .integer(0...17_592_186_044_416),
            for: ingesters,
            "Most bytes of blocks that stay for `ingester.keepFlushed`; the oldest go first."
        ),
        ConfigurationKey(
            "ingester.maxMemory",
            \.ingester.maxMemory,
            .integer(0...17_592_186_044_416),
            for: ingesters,
            """
            Bytes of memory that recent samples and their series may use; 0 is half of the memory of the machine \
            or control group. From four fifths of it on, the oldest samples of the largest tenants are flushed \
            early; near the limit, writes of tenants with more than their share are answered with status 503.
            """
        ),
    ]
}
