internal import ClusterInterface
internal import MetricsModel

/// Writes the results of rules only while this process has the right to evaluate their group.
struct LeasedWriter: SampleWriter {
    /// The error for a write after the lease has run out, when another process may be evaluating the group.
    struct Expired: Error, CustomStringConvertible {
        var description: String { "the right to evaluate the group could not be renewed in time" }
    }

    let writer: any SampleWriter
    let mayWrite: @Sendable () -> Bool

    func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer {
        guard mayWrite() else { throw EvaluationPostponed(Expired()) }
        return try await writer.write(series, of: tenant)
    }
}
