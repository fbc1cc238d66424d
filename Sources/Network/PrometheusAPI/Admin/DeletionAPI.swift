internal import AccessControl
package import ClusterInterface
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
package import MetricsModel
internal import Querying

/// Deletion of series, as in Prometheus' administration API.
///
/// As soon as a deletion request has been answered, queries omit the deleted samples. Compaction removes their bytes
/// later.
package struct DeletionAPI: Sendable {
    /// Called before a tenant is deleted, to stop everything that would write new samples for the tenant, such as its
    /// rules.
    ///
    /// If it throws, nothing is deleted.
    package var willDeleteTenant: @Sendable (TenantID) async throws -> Void = { _ in }

    private let query: QueryAPI
    private var querier: Querier { query.querier }
    private let store: any DeletionStore
    private let backlog: DeletionBacklog
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    /// The maximum number of deletion requests in one response.
    private static let maximumListed = 1000
    private static let backlogIsFull =
        "the tenant has too many unprocessed deletion requests; nothing is deleted"

    /// - Parameter query: The query API, whose querier counts what a deletion request would delete.
    package init(_ query: QueryAPI, store: any DeletionStore) {
        self.query = query
        now = query.now
        self.store = store
        backlog = DeletionBacklog(store, query.querier)
    }

    var routes: [Route] {
        [
            Route(
                [.post, .put],
                QueryAPI.paths("admin/tsdb/delete_series"),
                for: .tenant,
                scope: .admin,
                "Deletes the samples of series in a time range, which ends at the current time at the latest.",
                parameters: [
                    .init(
                        "match[]",
                        "a selector for the series to delete; repeat it for several",
                        example: "up"
                    ),
                    .start, .end,
                    .init("dry_run", "`1` counts series and samples, and deletes nothing"),
                ],
                answers: [
                    204: """
                    the deletion request is stored, and queries no longer see the samples; the header \
                    `X-Engram-Deletion` has the request's number
                    """,
                    200:
                        "the result of a `dry_run`; `data` has `series`, `samples`, `firstTime` and `lastTime`",
                    429: Self.backlogIsFull,
                ],
                handler: delete
            ),
            route(
                [.get],
                QueryAPI.paths("admin/tsdb/deletions"),
                "Lists the newest 1000 deletion requests of the tenant with their phase.",
                answers: [200: "`data` lists the deletion requests, newest first"],
                list
            ),
            route(
                [.post],
                // The paths that Cortex and Mimir use.
                ["/purger/delete_tenant", "/compactor/delete_tenant"],
                "Deletes all samples that the tenant has now, and the rule groups that it stored through the API.",
                answers: [
                    200: "the deletion request is stored; queries no longer see the samples",
                    429: Self.backlogIsFull,
                ],
                deleteTenant
            ),
            route(
                [.get],
                ["/purger/delete_tenant_status", "/compactor/delete_tenant_status"],
                "Shows how much of the tenant's data remains in the database.",
                answers: [
                    200: """
                    JSON: `blocks_deleted` is true if no block remains; `rows` has the number of remaining rows in \
                    each table
                    """
                ],
                tenantStatus
            ),
        ]
    }

    private func route(
        _ methods: [HTTPRequest.Method],
        _ paths: [String],
        _ summary: String,
        parameters: [Route.Parameter] = [],
        answers: KeyValuePairs<Int, String>,
        _ handler: @escaping @Sendable (TenantID, QueryParameterReader) async throws -> Response
    ) -> Route {
        Route(
            methods,
            paths,
            for: .tenant,
            scope: .admin,
            summary,
            parameters: parameters,
            answers: answers
        ) {
            try await handler(
                try $1.tenant,
                try await QueryParameterReader($0, $1, now: now())
            )
        }
    }

    @Sendable private func delete(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let tenant = try context.tenant
        let parameters = try await QueryParameterReader(request, context, now: now())
        try IgnoredRestriction.refuse(
            in: parameters,
            of: tenant,
            hint: "the parameters are match[], start, end and dry_run"
        )
        guard !parameters.bareNames.contains("dry_run") else {
            throw APIError.badParameter("dry_run", "the value is missing; write dry_run=1")
        }
        let selectors = try parameters.selectors()
        let texts = try parameters.selectorTexts()
        guard !selectors.isEmpty else { throw APIError(.badData, "no match[] parameter provided") }
        guard texts.count <= SeriesDeletion.maximumSelectors,
            texts.allSatisfy({ $0.utf8.count <= SeriesDeletion.maximumSelectorSize })
        else {
            throw APIError(
                .badData,
                "a request may have at most \(SeriesDeletion.maximumSelectors) selectors of at most "
                    + "\(SeriesDeletion.maximumSelectorSize) bytes each; this one has \(texts.count), "
                    + "and the longest has \(texts.map(\.utf8.count).max() ?? 0) bytes"
            )
        }
        for matchers in selectors {
            if let message = matchers.excessMessage { throw APIError(.badData, message) }
        }
        var range = try parameters.range()
        try IgnoredRestriction.refuseWrongUnit(ofEnd: parameters.text("end"), now: parameters.now)
        // End the range at the current time, so that samples with later timestamps are not deleted.
        range.end = min(range.end, parameters.now + 1)
        guard !range.isEmpty else {
            throw APIError.badParameter("start", "the range begins in the future")
        }
        // If the parameter is repeated, one value that asks for a dry run is enough.
        let isAsked = parameters.all("dry_run").contains { $0 == "1" || $0 == "true" }
        if try parameters.flag("dry_run") || isAsked {
            return try await query.whilePresent(request, context) { [range] in
                .json(
                    preview(
                        try await querier.preview(of: tenant, matching: selectors, in: range),
                        warnings: await querier.lossWarnings(for: TenantSet(tenant), in: [range])
                    )
                )
            }
        }
        let deletion = try await order(texts, of: tenant, in: range)
        var response = Response(status: .noContent)
        if let name = HTTPField.Name("X-Engram-Deletion") {
            response.headers[name] = String(deletion.number)
        }
        return response
    }

    /// Deletes all current samples of a tenant.
    @Sendable private func deleteTenant(
        _ tenant: TenantID,
        _ parameters: QueryParameterReader
    ) async throws -> Response {
        try IgnoredRestriction.refuse(
            in: parameters,
            of: tenant,
            hint: "this route always deletes the whole tenant"
        )
        _ = try await order(
            [],
            of: tenant,
            in: TimeRange(start: .min, end: parameters.now + 1)
        )
        return Response(status: .ok)
    }

    /// Stores a deletion request, and waits until the queriers' catalog caches have expired, so that every querier
    /// knows of the request.
    private func order(
        _ selectors: [String],
        of tenant: TenantID,
        in range: TimeRange
    ) async throws -> SeriesDeletion {
        let deletion = try await backlog.admit(selectors, of: tenant) {
            if selectors.isEmpty { try await willDeleteTenant(tenant) }
            return try await store.order(selectors, of: tenant, in: range)
        }
        try await Task.sleep(for: querier.settings.catalogCacheTime)
        return deletion
    }

    /// Counts a tenant's remaining rows in each table of the store.
    @Sendable private func tenantStatus(
        _ tenant: TenantID,
        _ parameters: QueryParameterReader
    ) async throws -> Response {
        let counts = try await store.rowCounts(of: tenant)
        let rows = JSON(members: counts.sorted { $0.key < $1.key }.map { ($0, $1) })
        return .json(
            JSONBuffer([
                "tenant_id": tenant.name, "blocks_deleted": counts["blocks"] == 0, "rows": rows,
            ])
        )
    }

    private func preview(_ preview: DeletionPreview, warnings: [String]) -> JSONBuffer {
        .success(
            [
                "dryRun": true, "series": preview.seriesCount, "samples": preview.sampleCount,
                "firstTime": preview.firstTime.map(JSON.timestamp),
                "lastTime": preview.lastTime.map(JSON.timestamp),
            ],
            warnings: warnings
        )
    }

    @Sendable private func list(
        _ tenant: TenantID,
        _ parameters: QueryParameterReader
    ) async throws -> Response {
        let deletions = try await store.deletions(of: tenant, limit: Self.maximumListed)
        return .json(.success(.array(deletions.map(Self.json))))
    }

    private static func json(_ deletion: SeriesDeletion) -> JSON {
        [
            "number": deletion.number,
            "phase": deletion.phase.rawValue,
            "selectors": deletion.selectors,
            "start": deletion.range.start > .min ? JSON.timestamp(deletion.range.start) : nil,
            "end": JSON.timestamp(deletion.range.end - 1),
            "requestedAt": JSON.timestamp(deletion.requestedAt),
            "finishedAt": deletion.finishedAt.map(JSON.timestamp),
            "removedSamples": max(0, deletion.removedSamples),
        ]
    }
}
