public import ClusterInterface
public import MetricsModel
package import PromQL
package import Traffic

/// Evaluates expressions of rules with a querier, using the PromQL features of their tenant.
public struct TenantQuerier: ExpressionEvaluator {
    private let querier: Querier
    private let limits: LimitsTable

    /// The warning for a rule that records raw delta samples; queries from clients never get this warning.
    static let recordedDeltas =
        "the rule records single deltas, whose rate is not their growth; record rate or increase of the selector"

    public init(querier: Querier, limits: LimitsTable) {
        self.querier = querier
        self.limits = limits
    }

    /// Runs other work of a rule, such as its templates, in the time slices of the tenant's rules.
    ///
    /// - Parameter work: As for ``Querier/compute(for:_:)``.
    public func compute<Value: Sendable>(
        for tenant: TenantID,
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        try await querier.gate.compute(for: tenant, isForRule: true, work)
    }

    /// - Throws: ``QueryError``.
    public func evaluate(
        _ expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await result(of: expression, of: tenant, reading: sources, at: time).elements
    }

    /// - Throws: ``QueryError``.
    public func result(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> ExpressionResult {
        let result = try await querier.query(try request(expression, tenant, sources, time))
        var found = ExpressionResult(
            elements: try result.elements(),
            samplesRead: result.statistics.samplesRead
        )
        found.warning =
            result.warnings.first { LossWarning.matches($0) }
            ?? result.warnings.first { $0.contains(QueryPlan.deltasAsTotals) }
        found.recordingWarning = result.warnings.first { $0 == Self.recordedDeltas }
        return found
    }

    /// - Throws: ``QueryError``.
    public func orderedElements(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        var request = try request(expression, tenant, sources, time)
        request.features.evaluation.insert(.operandOrder)
        return try await querier.query(request).elements()
    }

    /// - Throws: ``QueryError``.
    public func newestSent(by tenant: TenantID) async throws -> Int64? {
        try await querier.gate.newestSent(by: tenant)
    }

    private func request(
        _ expression: String,
        _ tenant: TenantID,
        _ sources: [TenantID],
        _ time: Int64
    ) throws -> QueryRequest {
        let tenants = try Self.tenants(tenant, sources)
        var request = QueryRequest(
            tenants: tenants,
            text: expression,
            start: time,
            end: time,
            step: 0,
            features: QueryFeatures(of: tenants, by: limits)
        )
        request.isForRule = true
        return request
    }

    private static func tenants(_ tenant: TenantID, _ sources: [TenantID]) throws -> TenantSet {
        sources.isEmpty ? TenantSet(tenant) : try TenantSet(labelling: sources, forRuleOf: tenant)
    }
}

extension TenantQuerier: StalenessReader {
    package func ending(
        matching matchers: [LabelMatcher],
        of tenant: TenantID,
        reading sources: [TenantID],
        at times: ClosedRange<Int64>
    ) async throws -> SeriesEnding {
        let start = times.lowerBound + 1 - querier.gate.settings.lookbackDelta
        let range = TimeRange(start: start, end: times.upperBound + 1)
        var subject = QuerySubject(
            .series,
            try Self.tenants(tenant, sources),
            matching: [matchers],
            in: range
        )
        subject.isForRule = true
        return try await querier.gate.run(subject) { read in
            let source = try await read.selections(matchers, in: range).samples(
                read.fetchOptions,
                memory: read.memory
            )
            return try await read.compute(size: source.size) {
                var (samples, ending) = (SampleColumns(), SeriesEnding.noSample)
                for series in 0..<source.count where ending != .value {
                    try read.giveWay()
                    try source.read(series, into: &samples)
                    ending = max(ending, SeriesEnding(of: samples, in: range))
                }
                return ending
            }
        }.value
    }
}

extension TenantQuerier: TrafficReader {
    package func readTraffic<Value: Sendable>(
        of tenant: TenantID,
        at time: Int64,
        for purpose: String,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value {
        try await querier.readTraffic(
            of: TenantSet(tenant),
            in: TimeRange(start: time, end: time),
            for: purpose,
            isForRule: true,
            body
        ).value
    }
}

extension QueryResult {
    /// The elements of an instant vector; a scalar becomes one element without labels.
    ///
    /// - Throws: ``QueryError`` for any other result.
    package func elements() throws -> [SampledSeries] {
        switch value {
        case .scalar(let timestamp, let value):
            [SampledSeries(labels: .empty, samples: SampleColumns(timestamp, .float(value)))]
        case .vector(let elements):
            elements.map {
                SampledSeries(labels: $0.labels, samples: SampleColumns($0.timestamp, $0.value))
            }
        case .string, .matrix: throw QueryError.badData("result is not a vector or scalar")
        }
    }
}

extension SampleColumns {
    fileprivate init(_ timestamp: Int64, _ value: SampleValue) {
        switch value {
        case .float(let value): self.init(timestamps: [timestamp], values: [value])
        case .histogram(let histogram):
            self.init(histograms: HistogramColumns(timestamps: [timestamp], values: [histogram]))
        }
    }
}

extension QueryError: RetryableError {
    package var isTemporary: Bool {
        switch self {
        case .unavailable, .storeAway, .tooManyWaiting, .cancelled: true
        default: false
        }
    }
}
