package import Distribution
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel

/// The series of a tenant with recently refused samples, exemplars or metadata.
package struct DiscardsAPI: Sendable {
    private let distributor: Distributor

    package init(distributor: Distributor) { self.distributor = distributor }

    var routes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/discarded"],
                for: .tenant,
                "Lists the tenant's last 100 series for which this distributor refused samples, exemplars or metadata.",
                parameters: [
                    .init("reason", "only this reason, such as `label_value_too_long`")
                ],
                answers: [
                    200:
                        "`data` lists the series, newest first, each with reason, message and limit"
                ]
            ) { request, context in
                let reason = try Self.reason(FormParameters(urlOf: request, context))
                let all = distributor.discarded(of: try context.tenant, reason: nil)
                return .json(Self.json(all.filter { reason == nil || $0.label == reason }))
            }
        ]
    }

    private static func reason(_ parameters: FormParameters) throws -> String? {
        guard let name = parameters.first("reason") else { return nil }
        guard
            DiscardReason(rawValue: name) != nil
                || ([RateLimited.blockedLabel, SharedSeries.label] + TenantRouter.reasons).contains(
                    name
                )
        else {
            throw APIError.badParameter("reason", "\"\(name)\" is not a reason for a refusal")
        }
        return name
    }

    private static func json(_ series: [DiscardedSeries]) -> JSONBuffer {
        .success(.array(series.map(json(of:))))
    }

    private static func json(of series: DiscardedSeries) -> JSON {
        [
            "reason": series.label,
            "kind": series.kind.rawValue,
            "series": series.series.isEmpty ? nil : series.series,
            "message": series.fault,
            "limit": series.limit?.name,
            "limitValue": series.limit?.value,
            "count": max(0, series.count),
            "firstTime": JSON.timestamp(series.firstTime),
            "lastTime": JSON.timestamp(series.lastTime),
        ]
    }
}
