internal import Hummingbird
internal import MetricsModel
internal import Querying

extension QueryAPI {
    /// The length of the range if `start` is missing, in milliseconds: one day.
    private static let metadataRange: Int64 = 86_400_000

    /// Responds with the stored metric metadata: `{"name": [{"type": …, "help": …, "unit": …}]}`.
    ///
    /// The parameters `start` and `end` select the blocks that are read; Prometheus does not have these parameters.
    @Sendable func metadata(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let limit = try parameters.signedLimit("limit")
        let limitPerMetric = try parameters.signedLimit("limit_per_metric")
        let end = try parameters.time("end") ?? parameters.now
        let (earliest, isBefore) = end.subtractingReportingOverflow(Self.metadataRange)
        let start = try parameters.time("start") ?? (isBefore ? .min : earliest)
        let range = TimeRange(start: start, end: end == .max ? .max : end + 1)
        let found = try await querier.metadata(
            of: try context.tenants,
            metric: parameters.text("metric"),
            in: range
        )
        // As in Prometheus, `limit=0` shows nothing, but `limit_per_metric=0` shows all entries.
        // Negative limits show all.
        let shown = limit.map { $0 < 0 ? found[...] : found.prefix($0) } ?? found[...]
        var json = JSONBuffer(capacity: 64 + shown.reduce(0) { $0 + 128 * $1.entries.count })
        json.raw("{\"status\":\"success\",\"data\":{")
        for (index, metric) in shown.enumerated() {
            if index > 0 { json.raw(",") }
            json.string(metric.name)
            json.raw(":")
            let most = limitPerMetric.flatMap { $0 > 0 ? $0 : nil } ?? metric.entries.count
            json.list(metric.entries.prefix(most)) { json, entry in
                json.raw("{\"type\":")
                json.string(entry.kind.name)
                json.raw(",\"help\":")
                json.string(entry.help)
                json.raw(",\"unit\":")
                json.string(entry.unit)
                json.raw("}")
            }
        }
        json.raw("}")
        ResultJSON.notes(
            "warnings",
            await querier.lossWarnings(for: try context.tenants, in: [range]),
            &json
        )
        json.raw("}")
        return json
    }
}
