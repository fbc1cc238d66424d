public import MetricsModel

/// The result of one merge.
public struct CompactionReport: Sendable, Equatable {
    public var day: CompactionDay
    public var blocksIn = 0
    public var blocksOut = 0
    public var bytesIn = 0
    public var bytesOut = 0
    public var seriesOut = 0
    public var samplesIn = 0
    /// The number of samples written; a sample that was in several input blocks counts once.
    public var samplesOut = 0
    public var duration = Duration.zero
    /// The peak number of bytes that the merge held at a time, approximately.
    public var peakMemory = 0
}

/// The result of one pass over all tenants.
public struct CompactionPassReport: Sendable, Equatable {
    public var merges = 0
    /// The number of blocks that were raised to the day level without a merge.
    public var promoted = 0
    /// The number of days that were skipped because another worker holds their lease.
    public var takenByOthers = 0
    /// Blocks that were retired because their tenant's retention was over.
    public var expired = 0
    /// Blocks whose bytes were deleted.
    public var removed = 0
    public var removedBytes = 0
    public var failures: [String] = []
}

/// An event that a compactor reports while it works.
public enum CompactionEvent: Sendable {
    case merged(CompactionReport)
    case progressed(CompactionStatus.Job)
    case failed(CompactionDay, cause: String)
    /// A pass over a tenant's deletion requests removed samples from blocks.
    case deleted(TenantID, blocks: Int, samples: Int)
    case deletionFailed(TenantID, cause: String)
    /// Applying the retention, removing retired blocks or maintaining the database failed.
    case cleaningFailed(cause: String)
}
