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
                "the least of the machine's cores, the CPU affinity and the quota of the control group",
            "Cores that the process computes on; its pools of threads follow this number."
        ),
        ConfigurationKey(
            "process.memory",
            \.roles.resources.memory,
            .byteCount(ByteCount.mebibytes(64)...ByteCount.mebibytes(1 << 26)),
            default: "the memory of the machine, or the limit of the control group",
            """
            Memory that the process may use. The defaults of its budgets are parts of it, and near it large \
            requests are refused; see docs/operation/limits.md#memory-of-a-process.
            """
        ),
    ]
}
