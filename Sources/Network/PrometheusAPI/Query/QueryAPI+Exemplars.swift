internal import ClusterInterface
internal import Hummingbird
internal import MetricsModel
internal import PromQL
internal import Querying
internal import RemoteWrite

extension QueryAPI {
    /// Responds with the exemplars of all series that match any selector in the expression of the parameter `query`.
    @Sendable func exemplars(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let tenants = try context.tenants
        let start = try parameters.time("start") ?? .min
        let end = try parameters.time("end") ?? .max
        guard end >= start else {
            throw APIError(.badData, "end timestamp must not be before start timestamp")
        }
        let selectors = try expression(context, parameters).selectors
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\"")
        // As in Prometheus, `data` is omitted if the expression has no selector.
        if !selectors.isEmpty {
            let range = TimeRange(start: start, end: end == .max ? .max : end + 1)
            let found = try await querier.lists.exemplars(
                ListRequest(of: tenants, matching: selectors, in: range)
            )
            json.raw(",\"data\":")
            json.list(found.value) { json, series in
                json.raw("{\"seriesLabels\":")
                json.labels(series.labels)
                json.raw(",\"exemplars\":")
                json.list(series.exemplars) { Self.write($1, to: &$0) }
                json.raw("}")
            }
            ResultJSON.notes("warnings", found.warnings, &json)
        }
        json.raw("}")
        return json
    }

    private static func write(_ exemplar: Exemplar, to json: inout JSONBuffer) {
        json.raw("{\"labels\":")
        json.labels(exemplar.labels == ExemplarMessage.noLabels ? .empty : exemplar.labels)
        json.raw(",\"value\":")
        json.value(exemplar.value)
        json.raw(",\"timestamp\":")
        json.timestamp(exemplar.timestamp)
        json.raw("}")
    }
}
