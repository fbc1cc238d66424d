internal import ClusterInterface
internal import MetricsModel

/// Writes results of rules as long as this process may evaluate them.
struct LeasedWriter: SampleWriter {
    /// Another process may evaluate the group now.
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
