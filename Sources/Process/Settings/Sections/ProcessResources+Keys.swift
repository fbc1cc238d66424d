internal import Assembly
internal import ConfigurationText
internal import Machine

extension ProcessResources {
    /// The section `process`.
    static let keys = [
        ConfigurationKey(
            "process.cores",
            \.roles.resources.cores,
            .integer(1...4096),
            default:
                "the machine's number of cores, or fewer if the CPU affinity or the cgroup's CPU quota allows fewer",
            "Number of CPU cores that the process uses; it sets the size of the thread pools."
        ),
        ConfigurationKey(
            "process.memory",
            \.roles.resources.memory,
            .byteCount(ByteCount.mebibytes(64)...ByteCount.mebibytes(1 << 26)),
            default: "the memory of the machine, or the limit of the control group",
            """
            Memory that the process may use. The default memory budgets are fractions of this limit. A process that is \
            near the limit refuses large requests; see docs/operation/limits.md#memory-of-a-process.
            """
        ),
    ]
}
