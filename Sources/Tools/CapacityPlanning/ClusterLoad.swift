/// The load of a cluster.
package struct ClusterLoad: Sendable, Equatable {
    /// Series that receive samples; replicas are not counted.
    package var activeSeries: Double
    /// Seconds between two samples of a series.
    package var scrapeInterval = 15.0
    package var replicationFactor = 3
    package var retentionDays = 30.0
    package var tenants = 100.0
    /// Average number of ingesters in a tenant shard; nil if each tenant uses all ingesters.
    package var shardSize: Double?
    /// Samples that queries read for each sample that is written.
    package var samplesReadPerSampleWritten = 10.0

    package init(activeSeries: Double) { self.activeSeries = activeSeries }

    package var samplesPerSecond: Double { activeSeries / scrapeInterval }
}

/// The planned size of the processes, and how much of it the load may use.
package struct ProcessSizes: Sendable, Equatable {
    /// The maximum number of series per ingester.
    ///
    /// It bounds the restart time, which is 19 s per million series if the ingester has no checkpoint.
    package var seriesPerIngester = 4_000_000.0
    package var coresPerProcess = 4.0
    /// The target CPU utilization, from 0 to 1, while all processes are up.
    package var utilization = 0.5
    /// The fraction of an ingester's memory that is planned for series and samples.
    ///
    /// The rest is left for requests, flushes and reads.
    package var memoryUtilization = 0.5
    /// The interval between reads of the ring, in seconds.
    package var ringPollInterval = 5.0
    package var heartbeatInterval = 5.0
    /// Length of a time window, in seconds.
    package var window = 7200.0

    package init() {}
}
