/// The measured costs; `docs/operation/scaling.md` describes how and on which machine they were measured.
package struct MeasuredFigures: Sendable, Equatable {
    /// CPU seconds of a distributor to receive a million samples and send three copies.
    package var distributorSecondsPerMillion = 0.61
    /// CPU seconds of an ingester to append and log a million samples.
    package var ingesterSecondsPerMillionCopies = 0.32
    /// CPU seconds of all ingesters together to flush a million samples.
    package var flushSecondsPerMillion = 0.32
    /// CPU seconds of PostgreSQL to store a million samples.
    package var storeSecondsPerMillion = 0.02
    /// CPU seconds of a querier to read and aggregate a million samples.
    package var querySecondsPerMillion = 0.02
    /// CPU seconds of a compactor to merge a million samples.
    package var compactionSecondsPerMillion = 0.05

    /// Bytes of a sample in a remote-write request, compressed.
    package var requestBytesPerSample = 43.0
    /// Bytes of a sample on its way from a distributor to an ingester.
    package var copyBytesPerSample = 17.4
    /// Bytes of a sample in an ingester's write-ahead log.
    package var logBytesPerSample = 6.3
    /// Bytes of a sample in a checkpoint of the log.
    package var checkpointBytesPerSample = 1.6
    /// Bytes of a sample in a flushed block, labels and index included.
    package var flushedBytesPerSample = 0.77
    /// Bytes of a sample in a merged one-day block in PostgreSQL, labels and index included.
    package var mergedBytesPerSample = 0.67

    /// Bytes of PostgreSQL's WAL per byte of a block.
    ///
    /// PostgreSQL logs a block when it is written, and again when it is deleted.
    package var databaseLogBytesPerByte = 2.2
    /// Bytes of a series in an ingester's memory, without its samples.
    package var seriesBytes = 757.0
    /// Bytes of a sample in an ingester's memory.
    package var sampleBytesInMemory = 1.51
    /// The bytes of memory that a distributor needs for each series that it remembers.
    package var knownSeriesBytes = 43.0

    /// Bytes that a process reads from the database when it polls a ring that has not changed.
    package var bytesPerPoll = 3800.0
    /// The CPU seconds that PostgreSQL spends per ring member each time a process reads the ring.
    package var polledSecondsPerMember = 1.1e-6
    /// CPU seconds of PostgreSQL for a heartbeat.
    package var heartbeatSeconds = 0.000135

    package init() {}
}
