import ChunkCoding
import ClusterInterface
import MetricsModel
import Synchronization
import TestSupport

/// An ingester that answers from an array.
struct MemoryIngester: IngesterClient {
    /// One series and its samples.
    struct Series: Sendable {
        var labels: Labels
        var samples: [(Int64, Double)]
    }

    /// How the ingester answers.
    enum Mood: Sendable {
        case well
        case failing
        /// It does not answer until the caller gives up.
        case hanging
    }

    var name = "ingester"
    var data: [TenantID: [Series]] = [:]
    /// Exemplars of a tenant, by series.
    var exemplars: [TenantID: [SelectedExemplars]] = [:]
    var metadata: [TenantID: [SeenMetadata]] = [:]
    var mood = Mood.well
    var calls = CallList()
    /// It answers only after the ingester with this name was asked.
    var waitsFor: String?
    /// Samples before this time may be in blocks only.
    var wholeSince = Int64.min
    /// Empty by default, as for an ingester that does not record changes.
    var changes: [SampleChange] = []
    var sent = SentSamples.nothing(servingSince: nil)

    func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        guard mood == .well else { throw IngesterError.notAcceptingReads(state: "a test") }
        return sent
    }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        throw IngesterError.notAcceptingWrites(state: "a test")
    }

    func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        try await found(request).map { series in
            // Splits the series into two chunks. The second chunk repeats the last sample of the first.
            let half = series.samples.count / 2
            let parts = [series.samples.prefix(half + 1), series.samples.suffix(from: half)]
            return SelectedSeries(
                labels: series.labels,
                chunks: parts.filter { !$0.isEmpty }.map { part in
                    EncodedChunk.encode(part.map(\.0), part.map(\.1))
                }
            )
        }
    }

    func series(_ request: SelectRequest) async throws -> [Labels] {
        Array(try await found(request).map(\.labels).sorted().prefix(request.limit ?? .max))
    }

    func labelNames(_ request: SelectRequest) async throws -> [String] {
        Set(try await found(request).flatMap { $0.labels.pairs.map(\.name) }).sorted()
    }

    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        Set(try await found(request).compactMap { $0.labels.value(of: name) }).sorted()
    }

    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        try await answer()
        return (exemplars[request.tenant] ?? []).compactMap { series in
            guard request.matchers.allMatch(series.labels) else { return nil }
            let found = series.exemplars.filter { request.range.contains($0.timestamp) }
            return found.isEmpty
                ? nil : SelectedExemplars(labels: series.labels, exemplars: found)
        }
    }

    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        try await answer()
        return (metadata[request.tenant] ?? []).filter {
            request.metric == nil || $0.metadata.name == request.metric
        }
    }

    func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        calls.add("\(name) whole")
        return max(wholeSince, departure)
    }

    func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        changes
    }

    private func found(_ request: SelectRequest) async throws -> [Series] {
        try await answer()
        return (data[request.tenant] ?? []).filter { series in
            request.matchers.allMatch(series.labels)
                && series.samples.contains { request.range.contains($0.0) }
        }.sorted { $0.labels < $1.labels }
    }

    /// Answers, fails or waits as configured.
    private func answer() async throws {
        calls.add(name)
        if let waitsFor { try await eventually { calls.all.contains(waitsFor) } }
        switch mood {
        case .well: break
        case .failing: throw IngesterError.notAcceptingReads(state: "broken")
        case .hanging: try await hangUntilCancelled()
        }
    }
}
