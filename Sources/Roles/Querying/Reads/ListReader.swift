package import ClusterInterface
package import MetricsModel
internal import PromQL

/// A request to list the series, labels or exemplars that match any of the selectors.
package struct ListRequest: Sendable {
    let tenants: TenantSet
    /// The selectors; if empty, all series match.
    let selectors: [[LabelMatcher]]
    let range: TimeRange
    /// The number of entries needed from the start of the list, or nil for all; the result may have more.
    let limit: Int?
    /// If given, the answer may lack samples of ingesters that do not answer.
    let partial: PartialAnswer?

    package init(
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        in range: TimeRange,
        limit: Int? = nil,
        partial: PartialAnswer? = nil
    ) {
        self.tenants = tenants
        self.selectors = selectors
        self.range = range
        self.limit = limit
        self.partial = partial
    }
}

/// Answers requests for series, labels, exemplars and metadata, which need no samples; all throw ``QueryError``.
package struct ListReader: Sendable {
    let gate: ReadGate

    /// The label sets of the series that have samples in the range, sorted.
    package func series(_ list: ListRequest) async throws -> ReadAnswer<[Labels]> {
        try await collect(.series, .series, list) {
            try await $0.series()
        } unite: { found, _ in
            found.count == 1 ? found[0] : SortedUnion.labels(found)
        }
    }

    /// The label names, sorted.
    package func labelNames(_ list: ListRequest) async throws -> ReadAnswer<[String]> {
        // A federated request ignores the limit. It needs the full list of names to find out whether any series has a
        // `__tenant_id__` label of its own.
        let isFederated = list.tenants.isFederated
        return try await collect(.labels, .labels, list) {
            try await (isFederated ? $0.limited(to: nil) : $0).labelNames()
        } unite: {
            let names = try Self.united($0, $1)
            guard isFederated, !names.isEmpty else { return names }
            // A stored `__tenant_id__` label is shown as `original___tenant_id__`.
            let isTaken = names.contains(TenantSet.label)
            let added = [TenantSet.label] + (isTaken ? [TenantSet.originalLabel] : [])
            return SortedUnion.strings([names, added])
        }
    }

    /// The values of one label, sorted.
    package func labelValues(
        _ name: String,
        _ list: ListRequest
    ) async throws -> ReadAnswer<[String]> {
        try await collect(.labels, .labelValues, list) {
            try await $0.labelValues(name)
        } unite: {
            try Self.united($0, $1)
        }
    }

    /// The exemplars, sorted by labels and then by time; without selectors, there are none.
    package func exemplars(_ list: ListRequest) async throws -> ReadAnswer<[SelectedExemplars]> {
        guard !list.selectors.isEmpty else { return ReadAnswer(value: [], warnings: []) }
        let limit = gate.settings.maximumExemplars
        let merged = try await collect(.exemplars, nil, list) {
            try await $0.exemplars(limit: limit)
        } unite: { found, _ in
            Fetcher.merge(found.flatMap(\.self))
        }
        guard merged.value.reduce(0, { $0 + $1.exemplars.count }) <= limit else {
            throw QueryError.tooManyExemplars(limit: limit)
        }
        return merged
    }

    /// The metadata of one metric or of all metrics, keyed by metric name; see ``Querier/metadata(of:metric:in:)``.
    func metadata(
        of tenants: TenantSet,
        metric: String?,
        in range: TimeRange
    ) async throws -> [(name: String, entries: [MetricMetadata])] {
        try await gate.run(QuerySubject(.metadata, tenants, metric ?? "", in: range)) { read in
            var metrics: [ByteString: [MetricMetadata]] = [:]
            for selection in try read.storedSelections([], in: range) {
                for (name, entries) in try await selection.metadata(of: metric) {
                    for entry in entries { metrics[name].add(entry) }
                }
            }
            return metrics.sorted { $0.key < $1.key }.map {
                (name: $0.key.string, entries: $0.value)
            }
        }.value
    }

    /// Merges sorted lists, and charges the memory that the result will take in the response.
    private static func united(_ lists: [[String]], _ memory: MemoryAccount) throws -> [String] {
        let all = lists.count == 1 ? lists[0] : SortedUnion.strings(lists)
        try memory.charge(all.reduce(0) { $0 + $1.utf8.count })
        return all
    }

    /// Fetches a list for each tenant and selector, and merges the lists.
    private func collect<Element: Sendable>(
        _ kind: QueryingMetrics.Kind,
        _ ruleKind: QueryRule.Kind?,
        _ list: ListRequest,
        _ ask: @escaping @Sendable (TenantSelection) async throws -> [Element],
        unite: @escaping @Sendable ([[Element]], MemoryAccount) throws -> [Element]
    ) async throws -> ReadAnswer<[Element]> {
        let subject = QuerySubject(
            kind,
            list.tenants,
            matching: list.selectors,
            in: list.range,
            ruleKind: ruleKind
        )
        return try await gate.run(subject, partial: list.partial) { read in
            try read.charge(list.selectors)
            var found: [[Element]] = []
            for selector in list.selectors.isEmpty ? [[]] : list.selectors {
                for selection in try read.selections(selector, in: list.range) {
                    found.append(try await ask(selection.limited(to: list.limit)))
                }
            }
            return try unite(found, read.memory)
        }
    }
}
