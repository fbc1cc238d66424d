internal import ClusterInterface
internal import HTTPTypes
internal import JSONCoding
internal import MetricsModel
internal import Querying

/// Routes that report how many bytes blocks take, by metric and by tenant.
extension QueryAPI {
    var usageRoutes: [Route] {
        [
            route(
                "cardinality/bytes",
                showsOnlyVisible: false,
                "Ranks metrics by the number of bytes that they occupy in blocks.",
                parameters: [
                    .firstBlock, .lastBlock,
                    .init(
                        "limit",
                        "how many of the largest metrics to list, up to 1,000,000; 20 by default"
                    ),
                ],
                answer:
                    "`data` has `bytes`, `tenants`, the largest `metrics`, and the size of all other metrics in `other_bytes`",
                metricUsage
            )
        ]
    }

    var tenantUsageRoutes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/tenants/bytes"],
                for: .operators,
                "Lists the tenants in order of name, each with the size of its blocks in bytes.",
                parameters: [
                    .firstBlock, .lastBlock,
                    .init("after", "the last tenant name on the previous page"),
                    .init("limit", "tenants per page; 10,000 is the default and the maximum"),
                ],
                answers: [
                    200:
                        "`data` lists the tenants; a page with fewer than `limit` entries is the last"
                ]
            ) { try await self.answer($0, $1, tenantUsage) }
        ]
    }

    @Sendable private func metricUsage(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let limit = try parameters.count("limit", in: 0...Self.maximumListed, default: 20)
        let (tenants, range) = (try context.tenants, try parameters.range())
        let usage = try await querier.storage.usage(of: tenants, in: range)
        let metrics = usage.metrics.prefix(limit).map { metric -> JSON in
            ["metric_name": metric.name, "bytes": metric.size, "samples": metric.sampleCount]
        }
        let size: Int = usage.tenants.reduce(0) { $0 + $1.size }
        let otherSize: Int = usage.metrics.dropFirst(limit).reduce(0) { $0 + $1.size }
        return .success(
            [
                "bytes": size, "tenants": usage.tenants.map(Self.json),
                "metric_count": usage.metrics.count, "metrics": metrics, "other_bytes": otherSize,
            ],
            warnings: await querier.lossWarnings(for: tenants, in: [range])
        )
    }

    @Sendable private func tenantUsage(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let most = CatalogAPI.maximumTenants
        let tenants = try await querier.storage.usage(
            in: try parameters.range(),
            after: try parameters.text("after").map { try TenantID($0) },
            limit: try parameters.count("limit", in: 1...most, default: most)
        )
        return .success(.array(tenants.map(Self.json)))
    }

    private static func json(_ usage: StorageUsage) -> JSON {
        [
            "tenant": usage.tenant.name, "bytes": usage.size, "samples": usage.sampleCount,
            "blocks": usage.blockCount,
        ]
    }
}

extension Route.Parameter {
    static let firstBlock = Self("start", "only blocks whose first sample is at this time or later")
    static let lastBlock = Self("end", "only blocks whose first sample is at this time or earlier")
}
