internal import Assembly
internal import ConfigurationText
internal import Ingestion

extension IngesterSettings {
    private static let ingesters: [Executable] = [.engram, .ingester]

    /// The section `ingester`.
    static let keys = [
        ConfigurationKey(
            "ingester.blockDuration",
            \.roles.ingestion.blockDuration,
            .milliseconds(.seconds(60)...Duration.seconds(86_400)),
            for: ingesters,
            """
            Length of the time range that a block covers; it must divide 24h evenly. Use the same value in all \
            ingesters, because otherwise the replicas of a series store duplicate data.
            """
        ),
        ConfigurationKey(
            "ingester.walSync",
            \.roles.ingester.walSync,
            .choice,
            for: ingesters,
            """
            When the write-ahead log is synced to disk: `batch` before a write is acknowledged, `interval` every \
            `ingester.walSyncInterval`, `off` only when a segment file of the log is closed. With `interval` or `off`, \
            a machine failure can silently lose acknowledged samples.
            """
        ),
        ConfigurationKey(
            "ingester.walSyncInterval",
            \.roles.ingester.walSyncInterval,
            .duration(.milliseconds(10)...Duration.seconds(60)),
            for: ingesters,
            "How often the log is synced to disk if `ingester.walSync` is `interval`."
        ),
        ConfigurationKey(
            "ingester.flushDelay",
            \.roles.ingestion.flushDelay,
            .milliseconds(.zero...Duration.seconds(3600)),
            for: ingesters,
            """
            How long an ingester waits for delayed samples after a block's time range has ended, before it flushes the \
            block to the store. To spread the load, each tenant gets an extra delay of up to 5 minutes or 1/24 of \
            `ingester.blockDuration`, whichever is less.
            """
        ),
        ConfigurationKey(
            "ingester.keepFlushed",
            \.roles.ingester.keeping.duration,
            .milliseconds(.zero...Duration.seconds(86_400)),
            for: ingesters,
            """
            How long flushed blocks stay on the local disk, so that they can be stored again if PostgreSQL loses them \
            in a failover. It should be longer than the replication lag of the PostgreSQL standbys; 0 keeps no blocks.
            """
        ),
        ConfigurationKey(
            "ingester.keepFlushedSize",
            \.roles.ingester.keeping.maximumSize,
            .bytes(0...17_592_186_044_416),
            for: ingesters,
            "Maximum total size of the blocks kept for `ingester.keepFlushed`; the oldest are deleted first."
        ),
        ConfigurationKey(
            "ingester.maxMemory",
            \.roles.ingester.maxMemory,
            .bytes(0...17_592_186_044_416),
            for: ingesters,
            """
            Bytes of memory that recent samples and their series may use. With 0, the limit is about half of \
            `process.memory`, or about a third in an `engram` with little memory. At 80% of the limit, the oldest \
            samples of the largest tenants are flushed early. Near the limit, tenants that use more than their share \
            of this memory get status 503 for writes.
            """
        ),
    ]
}
