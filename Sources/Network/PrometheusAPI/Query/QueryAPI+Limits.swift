internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Querying

/// Per-tenant limits on the time range, the resolution and the response size of requests.
extension QueryAPI {
    /// - Throws: An error with status 422 if a range query is too long.
    func checkLength(_ start: Int64, _ end: Int64, _ tenants: TenantSet) throws(APIError) {
        let limit = tenants.smallest(\.maxQueryLengthMilliseconds, in: limits)
        let (length, overflows) = end.subtractingReportingOverflow(start)
        guard let limit, overflows || length > limit else { return }
        throw APIError(
            .execution,
            "the query time range exceeds the limit (query length: \(Self.text(overflows ? .max : length)), "
                + "max_query_length: \(Self.text(limit)))"
        )
    }

    /// - Throws: An error with the same message as in Prometheus if a range query has too many steps.
    func checkPoints(
        _ start: Int64,
        _ end: Int64,
        _ step: Int64,
        _ tenants: TenantSet
    ) throws(APIError) {
        let limit = tenants.smallest(\.maxPointsPerSeries, in: limits) ?? 0
        let (span, overflows) = end.subtractingReportingOverflow(start)
        guard overflows || span / step > limit else { return }
        throw APIError(
            .badData,
            "exceeded maximum resolution of \(Self.grouped(limit)) points per timeseries. "
                + "Try decreasing the query resolution (?step=XX)"
        )
    }

    /// Formats a number with commas as thousands separators.
    private static func grouped(_ number: Int) -> String {
        let rest = "\(number % 1000)"
        guard number >= 1000 else { return rest }
        return grouped(number / 1000) + "," + String(repeating: "0", count: 3 - rest.count) + rest
    }

    /// Returns the time range of a request for series or labels.
    ///
    /// A range that is longer than `max_query_length` is shortened by moving its start forward.
    func range(_ parameters: QueryParameterReader, _ context: APIContext) throws -> TimeRange {
        var range = try parameters.range()
        let tenants = try context.tenants
        guard let limit = tenants.smallest(\.maxQueryLengthMilliseconds, in: limits) else {
            return range
        }
        let end = min(range.end - 1, parameters.now)
        let (start, overflows) = end.subtractingReportingOverflow(limit)
        if !overflows { range.start = max(range.start, start) }
        return range
    }

    /// The warning for a list of series or labels whose range was shortened; empty if it was not.
    func rangeWarnings(_ parameters: QueryParameterReader, _ context: APIContext) throws -> [String]
    {
        let start = try range(parameters, context).start
        guard try parameters.range().start < start else { return [] }
        return [
            "the time before \(CalendarDate.text(milliseconds: start)) was not searched, "
                + "because the range exceeds max_query_length; set start and end to a shorter range"
        ]
    }

    /// - Throws: An error with status 422 if `size` exceeds the tenants' limit for responses.
    func checkSize(_ size: Int, _ tenants: TenantSet) throws(APIError) {
        guard let limit = tenants.smallest(\.maxQueryResponseSize, in: limits), size > limit else {
            return
        }
        throw APIError(
            .execution,
            "the response has \(size) bytes, and max_query_response_size is \(limit); "
                + "ask for fewer series, a shorter range or a longer step"
        )
    }

    private static func text(_ milliseconds: Int64) -> String {
        DurationText.text(milliseconds: milliseconds)
    }
}
