internal import Assembly
internal import ConfigurationText
internal import Distribution

extension HATrackerSettings {
    private static let writers: [Executable] = [.engram, .distributor]

    /// The section `haTracker`.
    static let keys = [
        ConfigurationKey(
            "haTracker.failoverTimeout",
            \.roles.haTracker.failoverTimeoutMilliseconds,
            .milliseconds(.milliseconds(100)...Duration.seconds(3600)),
            for: writers,
            """
            How long the elected replica of a cluster must have sent nothing before another one is elected. \
            It must be longer than the interval of the senders' requests, and longer than \
            `haTracker.updateTimeout`, `haTracker.updateJitter` and `haTracker.pollInterval` together.
            """
        ),
        ConfigurationKey(
            "haTracker.sampleFailoverTimeout",
            \.roles.haTracker.sampleFailoverTimeoutMilliseconds,
            .milliseconds(.zero...Duration.seconds(3600)),
            for: writers,
            """
            How much newer than the last sample of the elected replica the samples of another one must also be \
            before it is elected. With 0 a replica that lags behind may be elected.
            """
        ),
        ConfigurationKey(
            "haTracker.updateTimeout",
            \.roles.haTracker.updateTimeoutMilliseconds,
            .milliseconds(.milliseconds(100)...Duration.seconds(3600)),
            for: writers,
            "How often a distributor writes to the store that an elected replica is alive."
        ),
        ConfigurationKey(
            "haTracker.updateJitter",
            \.roles.haTracker.updateJitterMilliseconds,
            .milliseconds(.zero...Duration.seconds(3600)),
            for: writers,
            """
            The largest random time that is added to `haTracker.updateTimeout`, so that distributors do not \
            write at the same moment.
            """
        ),
        ConfigurationKey(
            "haTracker.pollInterval",
            \.roles.haTracker.pollMilliseconds,
            .milliseconds(.milliseconds(100)...Duration.seconds(60)),
            for: writers,
            "How often a distributor reads the elections of the others from the store."
        ),
        ConfigurationKey(
            "haTracker.maxKeptSize",
            \.roles.haTracker.maximumKeptBytes,
            .byteCount(ByteCount(bytes: 0)...ByteCount.mebibytes(65_536)),
            for: writers,
            """
            Size of the failover buffer, which keeps requests of replicas that are not elected. When one is \
            elected, its samples after the last one of the former replica are replayed. With 0 a failover \
            leaves a gap as long as its timeout.
            """
        ),
    ]
}
