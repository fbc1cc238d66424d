package import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
package import MetricsModel

/// Reports each tenant's in-memory series and ingestion rate, with the same paths and field names as Cortex.
package struct TenantStatisticsAPI: Sendable {
    private let replicationFactor: Int
    let statistics: @Sendable (TenantID?) async -> ClusterStatistics

    /// - Parameters:
    ///   - replicationFactor: The number of ingesters that hold each series. The sums that `statistics` returns count
    ///     each series this many times.
    ///   - statistics: Adds up the ingesters' statistics for one tenant, or for all tenants if passed nil.
    package init(
        replicationFactor: Int,
        statistics: @escaping @Sendable (TenantID?) async -> ClusterStatistics
    ) {
        self.replicationFactor = max(1, replicationFactor)
        self.statistics = statistics
    }

    var routes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/user_stats", "/api/prom/user_stats"],
                for: .tenant,
                "Tells how many series the tenant has in memory, and the tenant's ingestion rate.",
                answers: [
                    200: Self.answer + "; each series counts once",
                    503: "an ingester does not answer, so the counts would be incomplete",
                ]
            ) { _, context in .json(try await one(try context.tenant)) },
            Route(
                [.get],
                ["/distributor/all_user_stats", "/all_user_stats"],
                for: .operators,
                "Lists series counts and ingestion rates of all tenants, by descending series count.",
                answers: [
                    200:
                        "JSON: an entry for each tenant (`userID`). A series counts once for each responding ingester that holds it; `queriedIngesters` is the number of ingesters counted"
                ]
            ) { _, _ in .json(Self.list(await statistics(nil).tenants)) },
        ]
    }

    /// The description of the Cortex-compatible JSON response, for the route reference.
    static let answer =
        "JSON: `numSeries`, `activeSeries` (with samples in the last 20 minutes) and `ingestionRate` in samples a second"

    private func one(_ tenant: TenantID) async throws(APIError) -> JSONBuffer {
        let found = await statistics(tenant)
        guard found.missing.isEmpty else {
            throw APIError(
                .unavailable,
                "these ingesters do not answer: \(found.missing.joined(separator: ", "))"
            )
        }
        var result = found.tenants.first ?? TenantStatistics(tenant: tenant)
        result.seriesCount /= replicationFactor
        result.activeSeriesCount /= replicationFactor
        result.sampleRate /= Double(replicationFactor)
        return JSONBuffer(result.json)
    }

    static func list(_ tenants: [TenantStatistics]) -> JSONBuffer {
        JSONBuffer(.array(tenants.map { (["userID": $0.tenant.name] as JSON).appending($0.json) }))
    }
}

extension TenantStatistics {
    /// The statistics with the JSON fields of Cortex.
    ///
    /// `RuleIngestionRate` and `loadedBlocks` are always 0, because ingesters do not count rule samples separately and
    /// hold no blocks.
    fileprivate var json: JSON {
        [
            "ingestionRate": JSON.float(sampleRate),
            "numSeries": max(0, seriesCount),
            "APIIngestionRate": JSON.float(sampleRate),
            "RuleIngestionRate": 0,
            "activeSeries": max(0, activeSeriesCount),
            "loadedBlocks": 0,
            "queriedIngesters": max(0, ingesterCount),
        ]
    }
}
