internal import MetricsModel
internal import PromQL

/// What one querier asks another to compute: some steps of a query, or its aggregations over some series.
struct QueryPart: Sendable {
    /// The request, with the lookback delta resolved.
    var request: QueryRequest
    /// The shards to aggregate; nil to evaluate the whole expression over all series.
    var shards: SeriesShards?
    /// Whether a `query_rejection` rule of the tenant slows the query down.
    var isSlow: Bool
    /// The digest of the tenants' retention policies, as the calling querier has them.
    var retention: Int64
}

/// The result of a ``QueryPart``.
struct PartResult: Sendable {
    /// The result of evaluating the part's steps; nil if the part aggregates over shards instead.
    var steps: QueryResult?
    var aggregates = PartialAggregates()
    var fetched = FetchSummary()
}

extension QueryPart: PartCodable {
    func write(to writer: inout PartWriter) {
        let tenants = request.tenants
        writer.value(tenants.tenants.map(\.name))
        writer.value(tenants.visible.flatMap { [$0.name, $0.operation.rawValue, $0.value] })
        writer.value(tenants.ruleTenant?.name)
        writer.value(request.text)
        for time in [request.start, request.end, request.step, request.lookbackDelta ?? 0] {
            writer.number(time)
        }
        writer.number(request.features.language.rawValue)
        writer.number(request.features.evaluation.rawValue)
        writer.value(request.isForRule)
        writer.numbers(shards.map { [$0.numbers.lowerBound, $0.numbers.upperBound] } ?? [])
        writer.value(isSlow)
        writer.number(retention)
    }

    init(from reader: inout PartReader) throws(PartError) {
        request = QueryRequest(
            tenants: try Self.tenants(try reader.value(), try reader.value(), try reader.value()),
            text: try reader.value(),
            start: try reader.number(),
            end: try reader.number(),
            step: try reader.number(),
            lookbackDelta: try reader.number() as Int64,
            features: QueryFeatures(
                language: LanguageFeatures(rawValue: try reader.number()),
                evaluation: EvaluationFeatures(rawValue: try reader.number())
            )
        )
        guard request.start <= request.end, request.step >= 0 else { throw .invalid("steps") }
        request.isForRule = try reader.value()
        let ends: [Int] = try reader.numbers()
        if ends.count == 2, SeriesShards.all.numbers ~= ends[0], ends[0] < ends[1],
            ends[1] <= SeriesShards.all.numbers.upperBound
        {
            shards = SeriesShards(ends[0]..<ends[1])
        } else if !ends.isEmpty || request.step == 0 {
            throw .invalid("shards")
        }
        isSlow = try reader.value()
        retention = try reader.number()
    }

    /// - Parameter visible: The matchers of ``TenantSet/visible``, as three strings each: name, operation and value.
    private static func tenants(
        _ names: [String],
        _ visible: [String],
        _ ruleTenant: String?
    ) throws(PartError) -> TenantSet {
        do {
            let matchers = try stride(from: 0, to: visible.count, by: 3).map { index in
                guard index + 2 < visible.count,
                    let operation = LabelMatcher.Operation(rawValue: visible[index + 1])
                else { throw PartError.invalid("matcher") }
                return try LabelMatcher(
                    name: visible[index],
                    operation: operation,
                    value: visible[index + 2]
                )
            }
            var tenants = try TenantSet(names.map { try TenantID($0) }, visible: matchers)
            tenants.ruleTenant = try ruleTenant.map { try TenantID($0) }
            return tenants
        } catch {
            throw .invalid("tenants: \(error)")
        }
    }
}

extension PartResult: PartCodable {
    func write(to writer: inout PartWriter) {
        writer.value(steps)
        writer.value(aggregates)
        writer.number(fetched.seriesCount)
        writer.number(fetched.sampleCount)
        writer.value(fetched.warnings)
        writer.value(fetched.lacksIngester)
    }

    init(from reader: inout PartReader) throws(PartError) {
        steps = try reader.value()
        aggregates = try reader.value()
        fetched = FetchSummary(
            seriesCount: try reader.number(),
            sampleCount: try reader.number(),
            warnings: try reader.value(),
            lacksIngester: try reader.value()
        )
    }
}
