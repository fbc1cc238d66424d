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
            Engram fails over to another HA replica once the elected replica has sent nothing for this long. The \
            timeout must be longer than the time between a replica's write requests, and longer than the sum of \
            `haTracker.updateTimeout`, `haTracker.updateJitter` and 1.2 times `haTracker.pollInterval`.
            """
        ),
        ConfigurationKey(
            "haTracker.sampleFailoverTimeout",
            \.roles.haTracker.sampleFailoverTimeoutMilliseconds,
            .milliseconds(.zero...Duration.seconds(3600)),
            for: writers,
            """
            Prevents a failover to an HA replica that lags behind. A replica can take over only if its newest sample \
            is ahead of the elected replica's last sample by more than this duration; 0 turns the check off. In either \
            case, the elected replica must also have sent nothing for `haTracker.failoverTimeout`.
            """
        ),
        ConfigurationKey(
            "haTracker.updateTimeout",
            \.roles.haTracker.updateTimeoutMilliseconds,
            .milliseconds(.milliseconds(100)...Duration.seconds(3600)),
            for: writers,
            "How often a distributor records in the store that an elected HA replica is still sending."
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
            "How often a distributor reads from the store which HA replicas the other distributors have elected."
        ),
        ConfigurationKey(
            "haTracker.maxKeptSize",
            \.roles.haTracker.maximumKeptBytes,
            .byteCount(ByteCount(bytes: 0)...ByteCount.mebibytes(65_536)),
            for: writers,
            """
            Size of the failover buffer, which holds recent requests of the HA replicas that are not elected. After a \
            failover, Engram replays the new replica's buffered samples to fill the gap. With 0, each failover leaves \
            a gap as long as the failover timeout. The default is lower if `process.memory` is small.
            """
        ),
    ]
}
