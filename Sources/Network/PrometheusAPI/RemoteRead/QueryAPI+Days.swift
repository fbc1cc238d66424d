internal import ClusterInterface
internal import HTTPTypes
internal import MetricsModel
internal import PromQL
internal import Querying

/// The routes that `engram export` and `engram import` call before they read all samples.
extension QueryAPI {
    var daysRoute: Route {
        route(
            "status/days",
            by: [.get],
            for: .tenant,
            showsOnlyVisible: false,
            "Lists the UTC days that may have samples.",
            parameters: [.start, .end],
            answer:
                """
                `data` lists each day's `start` and its number of stored `samples`; `warnings` reports samples that \
                were lost or that `limits.maxQueryLookback` hides
                """,
            days
        )
    }

    @Sendable private func days(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let tenant = try context.tenant
        let limits = limits.limits(for: tenant)
        var range = try parameters.range()
        let kept = limits.retentionPolicy.longestPeriod
        if kept > 0 { range.start = max(range.start, parameters.now - kept) }
        let days = try await querier.storage.days(of: tenant)
        var warnings = await querier.lossWarnings(for: TenantSet(tenant), in: [range])
        if limits.maxQueryLookbackMilliseconds > 0 {
            let oldest = parameters.now - limits.maxQueryLookbackMilliseconds
            let hidden = TimeRange(start: range.start, end: min(oldest, range.end))
            if days.contains(where: { $0.range.overlaps(hidden) }) {
                warnings.append(Querier.warning(aboutLookback: limits.maxQueryLookbackMilliseconds))
            }
            range.start = max(range.start, oldest)
        }
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.list(days.filter { $0.range.overlaps(range) }) { json, day in
            json.raw(
                json: "{\"start\":\(day.range.start / 1000),\"samples\":\(day.storedSampleCount)}"
            )
        }
        ResultJSON.notes("warnings", warnings, &json)
        json.raw("}")
        return json
    }
}
