public import ClusterInterface
public import MetricsModel
internal import RemoteWrite

/// Writes samples that this process has made, within the limits of their tenant.
public struct TenantWriter: SampleWriter {
    private let distributor: Distributor
    private let limits: LimitsTable
    /// Milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    public init(
        distributor: Distributor,
        limits: LimitsTable,
        now: @escaping @Sendable () -> Int64
    ) {
        self.distributor = distributor
        self.limits = limits
        self.now = now
    }

    /// - Throws: ``PushError``.
    public func write(
        _ series: [SampledSeries],
        of tenant: TenantID
    ) async throws -> SampleWriteAnswer {
        try await write(series, of: tenant, isFromClient: false)
    }

    /// - Parameter isFromClient: Whether histograms are checked as in remote write.
    package func write(
        _ series: [SampledSeries],
        of tenant: TenantID,
        isFromClient: Bool
    ) async throws -> SampleWriteAnswer {
        var bounds = distributor.settings.requestLimits
        bounds.isFromClient = isFromClient
        var decoded = DecodedSeries()
        do throws(WriteRequestError) {
            for one in series {
                try decoded.append(
                    one.labels,
                    one.samples,
                    limits: bounds
                )
            }
        } catch {
            throw PushError(error)
        }
        let outcome = try await distributor.push(
            decoded,
            tenant: tenant,
            now: now(),
            limits: limits.limits(for: tenant)
        )
        return SampleWriteAnswer(
            writtenCount: outcome.samplesWritten + outcome.histogramsWritten,
            refusedCount: outcome.refused.values.reduce(0, +),
            message: outcome.message
        )
    }
}
