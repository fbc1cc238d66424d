internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Exemplars of the matching series in the range, sorted by labels and then by time, without duplicates.
    ///
    /// - Parameter limit: The maximum number of exemplars from one ingester or from all blocks; more are an error.
    func exemplars(_ request: SelectRequest, limit: Int) async throws -> [SelectedExemplars] {
        let near = request.nearExemplars
        let known = try await deletions(near)
        let recent = try await askIngesters(of: request.tenant) { try await $0.exemplars(request) }
        try lists.charge(recent.joined().reduce(0) { $0 + $1.sizeInList })
        // Replicas have the same exemplars, so compare only the largest answer with the limit.
        let count = recent.map { $0.reduce(0) { $0 + $1.exemplars.count } }.max() ?? 0
        guard count <= limit else { throw QueryError.tooManyExemplars(limit: limit) }
        let (reader, rules) = try await blocksAndRules(near, known)
        let stored = try await reader.exemplars(request, limit: limit, hiding: rules, memory: lists)
        return Self.merge(
            recent.joined().compactMap { $0.visible(by: rules, in: .memory) } + stored
        )
    }

    /// Joins exemplars of the same series.
    static func merge(_ found: [SelectedExemplars]) -> [SelectedExemplars] {
        var series: [Labels: [[Exemplar]]] = [:]
        for one in found { series[one.labels, default: []].append(one.exemplars) }
        return series.map { labels, lists in
            SelectedExemplars(labels: labels, exemplars: Exemplar.merge(lists))
        }.sorted { $0.labels < $1.labels }
    }

    /// The metadata of one metric or of all metrics, keyed by metric name.
    ///
    /// Entries from ingesters are listed newest first. Blocks supply metadata only for metrics that no ingester has.
    func metadata(
        _ request: MetadataRequest,
        in range: TimeRange
    ) async throws -> [ByteString: [MetricMetadata]] {
        let recent = try await askIngesters(of: request.tenant) { try await $0.metadata(request) }
        try lists.charge(recent.joined().reduce(0) { $0 + $1.metadata.sizeInList })
        var metrics: [ByteString: [MetricMetadata]] = [:]
        let newestFirst = recent.joined().sorted { $0.lastSeen > $1.lastSeen }
        for seen in newestFirst { metrics[bytesOf: seen.metadata.name].add(seen.metadata) }
        for entry in try await blocks.metadata(request, in: range, memory: lists)
        where metrics[bytesOf: entry.name] == nil {
            metrics[bytesOf: entry.name] = [entry]
        }
        return metrics
    }
}

extension SelectedExemplars {
    /// The approximate size in bytes of the series and its exemplars in a list.
    var sizeInList: Int { exemplars.reduce(labels.sizeInList) { $0 + $1.labels.sizeInList } }

    /// The exemplars that are neither deleted nor expired; nil if there are none.
    func visible(by rules: DeletionRules, in place: DeletionRules.Place) -> SelectedExemplars? {
        let hidden = rules.hidden(of: labels, in: place)
        let kept = exemplars.filter { one in !hidden.contains { $0.contains(one.timestamp) } }
        return kept.isEmpty ? nil : SelectedExemplars(labels: labels, exemplars: kept)
    }
}

extension MetricMetadata {
    /// The approximate size in bytes of this entry in a list.
    var sizeInList: Int { 192 + name.utf8.count + help.utf8.count + unit.utf8.count }
}

extension Optional where Wrapped == [MetricMetadata] {
    /// Adds an entry unless it is there already.
    mutating func add(_ entry: MetricMetadata) {
        guard self?.contains(entry) != true else { return }
        self = (self ?? []) + [entry]
    }
}

extension QueryError {
    static func tooManyExemplars(limit: Int) -> QueryError {
        .limit(
            "the query selects more than \(limit) exemplars: ask for a shorter time or fewer series"
        )
    }
}
