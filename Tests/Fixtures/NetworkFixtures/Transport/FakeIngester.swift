import ClusterInterface
import MetricsModel
import Synchronization

/// An ingester that calls the closures of a test, and counts its concurrent writes.
final class FakeIngester: IngesterClient {
    typealias Write = @Sendable (WriteBatch) async throws -> WriteAnswer
    typealias Select = @Sendable (SelectRequest) async throws -> [SelectedSeries]

    private let onWrite: Write
    private let onSelect: Select
    private let onExemplars: @Sendable (SelectRequest) async throws -> [SelectedExemplars]
    private let onMetadata: @Sendable (MetadataRequest) async throws -> [SeenMetadata]
    private let counts = Mutex((running: 0, most: 0))

    init(
        write: @escaping Write = { _ in WriteAnswer() },
        select: @escaping Select = { _ in [] },
        exemplars: @escaping @Sendable (SelectRequest) async throws -> [SelectedExemplars] = {
            _ in []
        },
        metadata: @escaping @Sendable (MetadataRequest) async throws -> [SeenMetadata] = {
            _ in []
        }
    ) {
        onWrite = write
        onSelect = select
        onExemplars = exemplars
        onMetadata = metadata
    }

    /// The most writes that ran at the same time.
    var mostConcurrentWrites: Int { counts.withLock { $0.most } }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        counts.withLock { counts in
            counts.running += 1
            counts.most = max(counts.most, counts.running)
        }
        defer { counts.withLock { $0.running -= 1 } }
        return try await onWrite(batch)
    }

    func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        try await onSelect(request)
    }

    /// Derives the result from the arguments, so that a test can check that they arrived.
    func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        guard tenant == .anonymous else { throw IngesterError.notAcceptingReads(state: "JOINING") }
        return departure < .max ? departure + 1 : .max
    }

    /// Returns nil unless `known` is empty, or `known` is `["a", "b"]` and `start` is −5.
    func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        guard known.isEmpty || known == ["a", "b"] && start == -5 else { return nil }
        return try await wholeSince(tenant, departure: departure)
    }

    func newestSent(by tenant: TenantID) async throws -> Int64? { tenant == .anonymous ? -7 : nil }

    func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        try await newestSent(by: tenant).map { .newest($0) } ?? .nothing(servingSince: 12)
    }

    /// Echoes the range, so that a test can check that it arrived.
    func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        [SampleChange(range: .all, number: 1), SampleChange(range: range, number: .max)]
    }

    /// Returns statistics for the tenant, or for 2000 numbered tenants if it is nil.
    func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        try tenant.map { [TenantStatistics(tenant: $0, seriesCount: 7, ingesterCount: 1)] }
            ?? (0..<2000).map {
                TenantStatistics(
                    tenant: try TenantID("team-\($0)"),
                    sampleRate: Double($0),
                    ingesterCount: 1
                )
            }
    }

    func series(_ request: SelectRequest) async throws -> [Labels] {
        try await onSelect(request).map(\.labels)
    }

    func labelNames(_ request: SelectRequest) async throws -> [String] {
        var names: Set<String> = []
        for series in try await onSelect(request) {
            names.formUnion(series.labels.pairs.map(\.name))
        }
        return names.sorted()
    }

    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        Set(try await onSelect(request).compactMap { $0.labels.value(of: name) }).sorted()
    }

    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        try await onExemplars(request)
    }

    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        try await onMetadata(request)
    }
}

/// Something a test waits for.
final class Event: Sendable {
    private let stream: AsyncStream<Void>
    private let continuation: AsyncStream<Void>.Continuation

    init() { (stream, continuation) = AsyncStream.makeStream() }

    func signal() { continuation.yield() }

    /// Returns at the next signal, or when the task is cancelled.
    func wait() async {
        for await _ in stream { return }
    }
}
