public import ClusterInterface
public import MetricsModel
internal import RemoteWrite

/// Writes samples that this process has produced, such as the results of rules, within the limits of their tenant.
///
/// The samples do not count against the tenant's ingestion rate, so that a tenant's alerts still work if it sends too
/// much.
public struct TenantWriter: SampleWriter {
    private let distributor: Distributor
    private let limits: LimitsTable
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64
    /// Whether the samples are recordings, that is, counts that were computed from the tenant's stored series.
    ///
    /// `limits.maxSampleAge` and relabelling then do not apply: the counts can have any age, and need all their labels.
    package var isForRecordings = false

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

    /// - Parameters:
    ///   - exemplars: At most one exemplar for each series, keyed by the index of the series in `series`.
    ///   - isFromClient: Whether the samples are checked and counted as in remote write.
    package func write(
        _ series: [SampledSeries],
        exemplars: [Int: Exemplar] = [:],
        metadata: [MetricMetadata] = [],
        of tenant: TenantID,
        isFromClient: Bool
    ) async throws -> SampleWriteAnswer {
        var bounds = distributor.settings.requestLimits
        bounds.isFromClient = isFromClient
        var decoded = DecodedSeries()
        do throws(WriteRequestError) {
            for (index, one) in series.enumerated() {
                try decoded.append(
                    one.labels,
                    one.samples,
                    limits: bounds
                )
                if let exemplar = exemplars[index] { decoded.append(exemplar, limits: bounds) }
            }
        } catch {
            throw PushError(error)
        }
        for entry in metadata { decoded.append(entry, limits: bounds) }
        var limits = limits.limits(for: tenant)
        if isForRecordings { (limits.maxSampleAgeMilliseconds, limits.relabeling) = (0, nil) }
        let outcome = try await distributor.send(
            try distributor.prepare(
                decoded,
                tenant: tenant,
                now: now(),
                limits: limits,
                admission: isFromClient ? .byElection : .own
            )
        )
        var answer = SampleWriteAnswer(
            writtenCount: outcome.samplesWritten + outcome.histogramsWritten,
            refusedCount: outcome.refused.values.reduce(0, +),
            message: outcome.message
        )
        for reason in [DiscardReason.newValueForTimestamp, .outOfOrder, .tooOld] {
            answer.conflictCount += outcome.refused[reason] ?? 0
        }
        return answer
    }
}

extension PushError: RetryableError {
    package var isTemporary: Bool { retryAfterSeconds != nil }
}
