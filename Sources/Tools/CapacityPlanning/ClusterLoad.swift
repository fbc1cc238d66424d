/// The load of a cluster.
public struct ClusterLoad: Sendable, Equatable {
    /// Series that receive samples; replicas are not counted.
    public var activeSeries: Double
    /// Seconds between two samples of a series.
    public var scrapeInterval = 15.0
    public var replicationFactor = 3
    public var retentionDays = 30.0
    public var tenants = 100.0
    /// Average number of ingesters in a tenant shard; nil if each tenant uses all ingesters.
    public var shardSize: Double?
    /// Samples that queries read for each sample that is written.
    public var samplesReadPerSampleWritten = 10.0

    public init(activeSeries: Double) { self.activeSeries = activeSeries }

    public var samplesPerSecond: Double { activeSeries / scrapeInterval }
}

/// The planned size of the processes, and how much of it the load may use.
public struct ProcessSizes: Sendable, Equatable {
    /// Limits the time that an ingester needs to restart, which is 19 s for a million series.
    public var seriesPerIngester = 4_000_000.0
    public var coresPerProcess = 4.0
    /// The used share of the processor time while no process is missing.
    public var utilization = 0.5
    /// The share of an ingester's memory for series and samples; requests, flushes and reads use the rest.
    public var memoryUtilization = 0.5
    /// The interval between reads of the ring, in seconds.
    public var ringPollInterval = 5.0
    public var heartbeatInterval = 5.0
    /// Length of a time window, in seconds.
    public var window = 7200.0

    public init() {}
}
