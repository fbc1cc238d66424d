package import ClusterInterface
internal import Foundation
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel
package import Querying

/// Lists tenants and counts the series of each metric by day, from the catalog alone.
package struct CatalogAPI: Sendable {
    private let catalog: any BlockCatalog
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64
    let spoolDirectories: [String]
    /// The querier that supplies warnings about lost data; nil if there is none.
    package var querier: Querier?

    /// The maximum number of days of one request.
    static let maximumDays: Int64 = 400
    /// The maximum number of tenants in one response.
    static let maximumTenants = 10_000
    /// The number of days that are shown if `start` is missing; the last of them is the day of `end`.
    static let standardDays: Int64 = 7

    /// - Parameter spoolDirectory: The directory that holds long responses while clients read them.
    package init(
        catalog: any BlockCatalog,
        spoolDirectory: String? = nil,
        now: @escaping @Sendable () -> Int64
    ) {
        self.catalog = catalog
        self.now = now
        spoolDirectories = AnswerSpool.directories(spoolDirectory)
    }

    var routes: [Route] {
        [
            Route(
                [.get, .post],
                QueryAPI.paths("cardinality/days"),
                for: .tenants,
                "Counts the series of each metric by UTC day, using only the database's list of blocks.",
                parameters: [
                    .init(
                        "start",
                        "any time on the first day; by default 6 days before the last day"
                    ),
                    .init("end", "any time on the last day; by default today"),
                    .init("metric_names[]", "only this metric; repeat it for several"),
                    .init(
                        "limit",
                        "how many of the largest metrics to list for each day, up to 1,000,000; 20 by default"
                    ),
                ],
                answers: [
                    200:
                        "`data` lists the days; each series count is given as a range from `at_least` to `at_most`"
                ]
            ) { .json(try await days($1, try await QueryParameterReader($0, $1, now: now()))) }
        ]
    }

    var tenantRoutes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/tenants"],
                for: .operators,
                "Lists the tenants that have blocks, in order of name.",
                parameters: [
                    .init("after", "the last tenant name on the previous page"),
                    .init("limit", "names per page; 10,000 is the default and the maximum"),
                ],
                answers: [
                    200:
                        "`data` lists the names; a page with fewer than `limit` entries is the last"
                ]
            ) { .json(try await tenants(try await QueryParameterReader($0, $1, now: now()))) }
        ]
    }

    private func tenants(_ parameters: QueryParameterReader) async throws -> JSONBuffer {
        let most = Self.maximumTenants
        let names = try await catalog.tenantsWithBlocks(
            after: try parameters.text("after").map { try TenantID($0) },
            limit: try parameters.count("limit", in: 1...most, default: most)
        )
        return .success(names.map(\.name).json)
    }

    private func days(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let tenants = try context.tenants
        let names = parameters.all("metric_names[]")
        let limit = try parameters.count("limit", in: 0...QueryAPI.maximumListed, default: 20)
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":[")
        var ranges: [TimeRange] = []
        for (index, start) in try starts(parameters).enumerated() {
            var day = DayCounts(start: start)
            ranges.append(day.range)
            for tenant in tenants.tenants {
                day.add(try await catalog.metrics(of: tenant, overlapping: day.range))
            }
            if index > 0 { json.raw(",") }
            Self.write(
                day,
                names.isEmpty ? day.largest(limit) : names.map { day.metric(named: $0) },
                &json
            )
        }
        json.raw("]")
        ResultJSON.notes(
            "warnings",
            await querier?.lossWarnings(for: tenants, in: ranges) ?? [],
            &json
        )
        json.raw("}")
        return json
    }

    /// The start times of all days from `start` to `end`.
    private func starts(_ parameters: QueryParameterReader) throws -> [Int64] {
        let last = Self.day(try parameters.time("end") ?? parameters.now)
        let first = try parameters.time("start").map(Self.day) ?? last - Self.standardDays + 1
        guard first <= last else {
            throw APIError.badParameter("end", "end timestamp must not be before start time")
        }
        guard last - first < Self.maximumDays else {
            throw APIError(
                .execution,
                "the range has \(last - first + 1) days; one request can have at most "
                    + "\(Self.maximumDays)"
            )
        }
        return (first...last).map { $0 * DayCounts.duration }
    }

    /// The day of a time, counted from 1970-01-01 and limited to the years 1 to 9999.
    private static func day(_ time: Int64) -> Int64 {
        let bounded = min(max(time, -62_135_596_800_000), 253_402_300_799_999)
        return (bounded - (bounded % DayCounts.duration + DayCounts.duration) % DayCounts.duration)
            / DayCounts.duration
    }

    private static func write(
        _ day: DayCounts,
        _ metrics: [DayCounts.Metric],
        _ json: inout JSONBuffer
    ) {
        let date = Date(timeIntervalSince1970: Double(day.start) / 1000)
        json.raw("{\"day\":")
        json.string(date.formatted(Date.ISO8601FormatStyle().year().month().day()))
        json.raw(",\"series\":")
        write(day.series, &json)
        json.raw(",\"samples_at_most\":")
        json.integer(Int64(day.samplesAtMost))
        json.raw(",\"metric_count\":")
        json.integer(Int64(day.metricCount))
        json.raw(",\"metrics\":")
        json.list(metrics) { json, metric in
            json.raw("{\"metric_name\":")
            json.string(metric.name)
            json.raw(",\"series\":")
            write(metric.series, &json)
            json.raw(",\"samples_at_most\":")
            json.integer(Int64(metric.samplesAtMost))
            json.raw("}")
        }
        json.raw("}")
    }

    private static func write(_ bounds: DayCounts.Bounds, _ json: inout JSONBuffer) {
        json.raw("{\"at_least\":")
        json.integer(Int64(bounds.atLeast))
        json.raw(",\"at_most\":")
        json.integer(Int64(bounds.atMost))
        json.raw(",\"exact\":")
        json.boolean(bounds.isExact)
        json.raw("}")
    }
}
