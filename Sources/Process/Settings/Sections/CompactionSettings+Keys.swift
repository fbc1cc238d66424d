internal import Assembly
internal import Compaction
internal import ConfigurationText

extension CompactionSettings {
    private static let compactors: [Executable] = [.engram, .querier]

    /// The section `compactor`.
    static let keys = [
        ConfigurationKey(
            "compactor.interval",
            \.roles.compactor.interval,
            .duration(.seconds(1)...Duration.seconds(86_400)),
            for: compactors,
            "How often the compactor looks for blocks to merge or to remove."
        ),
        ConfigurationKey(
            "compactor.concurrency",
            \.roles.compactor.concurrency,
            .integer(1...64),
            for: compactors,
            "Maximum number of concurrent merges per process; each takes about one core and up to 500 MiB, "
                + "or less if `process.memory` is small."
        ),
        ConfigurationKey(
            "compactor.grace",
            \.roles.compactor.grace,
            .duration(.seconds(1)...Duration.seconds(7 * 86_400)),
            for: compactors,
            """
            How long a block is kept after it has expired or been replaced by a merge, so that running queries can \
            still read it. It must be longer than `querier.timeout` of every querier.
            """
        ),
    ]
}
