internal import AccessControl
internal import Hummingbird
internal import MetricsModel
internal import Querying

/// Searches for names and values, for autocompletion in query editors.
extension QueryAPI {
    private typealias Search =
        @Sendable (SearchRequest, TenantSet, QueryParameterReader) async throws -> ReadAnswer<
            [String]
        >

    var searchRoutes: [Route] {
        [
            search(
                "metric_names",
                "Searches for names of metrics.",
                parameters: [
                    .init("include_metadata", "`true` adds type, help and unit of each metric")
                ]
            ) { request, tenants, _ in
                try await values(of: Labels.metricName, request, tenants)
            },
            search("label_names", "Searches for names of labels.") { request, tenants, _ in
                try await querier.lists.labelNames(
                    ListRequest(of: tenants, matching: request.selectors, in: request.range)
                )
            },
            search(
                "label_values",
                "Searches for values of a label.",
                parameters: [.init("label", "the label", example: "job")]
            ) { request, tenants, parameters in
                guard let label = parameters.text("label") else {
                    throw APIError(.badData, "missing required parameter \"label\"")
                }
                return try await values(of: label, request, tenants)
            },
        ]
    }

    private func values(
        of label: String,
        _ request: SearchRequest,
        _ tenants: TenantSet
    ) async throws -> ReadAnswer<[String]> {
        try await querier.lists.labelValues(
            label,
            ListRequest(of: tenants, matching: request.selectors, in: request.range)
        )
    }

    /// - Parameter find: Returns all names or values, sorted.
    private func search(
        _ name: String,
        _ summary: String,
        parameters: [Route.Parameter] = [],
        _ find: @escaping Search
    ) -> Route {
        Route(
            [.get, .post],
            Self.paths("search/\(name)"),
            for: .tenants,
            showsOnlyVisible: true,
            summary,
            parameters: parameters + SearchRequest.parameters,
            answers: [
                200:
                    "JSON lines with `results`; `has_more` in the last line tells whether `limit` truncated the results"
            ]
        ) {
            try await answer($0, $1) { _, context, parameters in
                let tenants = try context.tenants
                let request = try SearchRequest(parameters)
                let wantsMetadata =
                    try name == "metric_names" && parameters.flag("include_metadata")
                // Refuse metadata to a caller that may see only some series. Metadata has no labels to filter by, so it
                // could reveal hidden series.
                guard !wantsMetadata || tenants.visible.isEmpty else {
                    throw AccessRefusal.partialView
                }
                let texts = try await find(request, tenants, parameters)
                let found = try await querier.compute(for: tenants.tenants[0]) {
                    try request.results(in: texts.value, check: $0)
                }
                let shown = found.prefix(request.limit)
                var metadata: [ByteString: MetricMetadata] = [:]
                if wantsMetadata, !shown.isEmpty {
                    metadata = try await self.metadata(of: tenants, in: request.range)
                }
                return try SearchJSON.write(
                    shown,
                    of: request,
                    key: name == "label_values" ? "value" : "name",
                    metadata: metadata,
                    hasMore: found.count > shown.count,
                    warnings: texts.warnings
                )
            }
        }
    }

    /// The metadata by metric; if clients sent different entries, one of them is chosen.
    private func metadata(
        of tenants: TenantSet,
        in range: TimeRange
    ) async throws -> [ByteString: MetricMetadata] {
        let found = try await querier.metadata(of: tenants, metric: nil, in: range)
        return found.reduce(into: [:]) { $0[bytesOf: $1.name] = $1.entries.first }
    }
}

/// Writes the response to a search: a line for each batch of results, and a final status line.
private enum SearchJSON {
    static func write(
        _ results: ArraySlice<SearchRequest.Result>,
        of request: SearchRequest,
        key: StaticString,
        metadata: [ByteString: MetricMetadata],
        hasMore: Bool,
        warnings: [String]
    ) throws -> AnswerText {
        var json = JSONBuffer()
        var rest = results
        // Write the first line even if there are no results.
        repeat {
            json.raw("{\"results\":")
            json.list(rest.prefix(request.batchSize)) { json, result in
                json.raw("{\"")
                json.raw(key)
                json.raw("\":")
                json.string(result.text)
                if request.showsScore {
                    json.raw(",\"score\":")
                    json.number(result.score)
                }
                if let entry = metadata[bytesOf: result.text] { write(entry, to: &json) }
                json.raw("}")
            }
            json.raw("}\n")
            rest = rest.dropFirst(request.batchSize)
        } while !rest.isEmpty
        json.raw("{\"status\":\"success\",\"has_more\":")
        json.boolean(hasMore)
        ResultJSON.notes("warnings", warnings, &json)
        json.raw("}\n")
        return AnswerText(
            bytes: try json.completeBytes(),
            type: "application/x-ndjson; charset=utf-8"
        )
    }

    private static func write(_ entry: MetricMetadata, to json: inout JSONBuffer) {
        json.raw(",\"type\":")
        json.string(entry.kind.name)
        for (key, text) in [("help", entry.help), ("unit", entry.unit)] where !text.isEmpty {
            json.raw(json: ",\"\(key)\":")
            json.string(text)
        }
    }
}
