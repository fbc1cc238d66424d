public import Distribution
internal import Hummingbird
internal import MetricsModel

/// The series of a tenant with recently refused samples, exemplars or metadata.
public struct DiscardsAPI: Sendable {
    private let distributor: Distributor

    public init(distributor: Distributor) { self.distributor = distributor }

    var routes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/discarded"],
                for: .tenant,
                "Lists the last 100 series of the tenant with refused samples, exemplars or metadata.",
                parameters: [
                    .init("reason", "only this reason, such as `label_value_too_long`")
                ],
                answers: [200: "`data` lists them with reason, message and limit, newest first"]
            ) { request, context in
                let reason = try Self.reason(FormParameters(urlOf: request, context))
                let all = distributor.discarded(of: try context.tenant, reason: nil)
                return .json(Self.json(all.filter { reason == nil || $0.label == reason }))
            }
        ]
    }

    private static func reason(_ parameters: FormParameters) throws -> String? {
        guard let name = parameters.first("reason") else { return nil }
        guard DiscardReason(rawValue: name) != nil || name == RateLimited.blockedLabel else {
            throw APIError.badParameter("reason", "\"\(name)\" is not a reason for a refusal")
        }
        return name
    }

    private static func json(_ series: [DiscardedSeries]) -> JSONBuffer {
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.list(series) { write($1, to: &$0) }
        json.raw("}")
        return json
    }

    private static func write(_ series: DiscardedSeries, to json: inout JSONBuffer) {
        json.raw("{\"reason\":")
        json.string(series.label)
        json.raw(",\"kind\":")
        json.string(series.kind.rawValue)
        if !series.series.isEmpty {
            json.raw(",\"series\":")
            json.string(series.series)
        }
        json.raw(",\"message\":")
        json.string(series.fault)
        if let limit = series.limit {
            json.raw(",\"limit\":")
            json.string(limit.name)
            json.raw(",\"limitValue\":")
            json.string(limit.value)
        }
        json.raw(",\"count\":")
        json.integer(UInt64(max(0, series.count)))
        json.raw(",\"firstTime\":")
        json.timestamp(series.firstTime)
        json.raw(",\"lastTime\":")
        json.timestamp(series.lastTime)
        json.raw("}")
    }
}
