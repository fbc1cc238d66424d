public import MetricsModel

/// A client that handles every kind of call with one method, which may forward, check or refuse the call.
///
/// Conforming types need no change when a call is added to ``IngesterClient``.
public protocol ForwardingIngesterClient: IngesterClient {
    /// Runs `call` with the underlying client.
    func forward<Answer: Sendable>(
        _ kind: IngesterCallKind,
        _ call: @escaping @Sendable (any IngesterClient) async throws -> Answer
    ) async throws -> Answer
}

/// The kind of a call to an ingester.
public enum IngesterCallKind: Sendable {
    case write
    /// A read whose response must contain all matching samples that the ingester accepted.
    case samples(SelectRequest)
    /// A call that waits until the ingester's samples are in the store.
    case flush
    case other
}

extension ForwardingIngesterClient {
    public func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        try await forward(.write) { try await $0.write(batch) }
    }

    public func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        try await forward(.samples(request)) { try await $0.select(request) }
    }

    public func pages(_ request: SelectRequest) async throws -> SeriesPages? {
        try await forward(.samples(request)) { try await $0.pages(request) }
    }

    public func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        try await forward(.samples(request)) { try await $0.streamSeries(request, take) }
    }

    public func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        try await forward(.samples(read.request)) { try await $0.read(read, take) }
    }

    public func series(_ request: SelectRequest) async throws -> [Labels] {
        try await forward(.samples(request)) { try await $0.series(request) }
    }

    public func labelNames(_ request: SelectRequest) async throws -> [String] {
        try await forward(.samples(request)) { try await $0.labelNames(request) }
    }

    public func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        try await forward(.samples(request)) { try await $0.labelValues(name, request) }
    }

    public func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        try await forward(.samples(request)) { try await $0.exemplars(request) }
    }

    public func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        try await forward(.other) { try await $0.metadata(request) }
    }

    public func storeSamples(of tenant: TenantID) async throws {
        try await forward(.flush) { try await $0.storeSamples(of: tenant) }
    }

    public func countedSeries(_ request: SelectRequest) async throws -> [CountedSeries] {
        try await forward(.samples(request)) { try await $0.countedSeries(request) }
    }

    public func groupCounts(
        _ request: SelectRequest,
        by labels: [String]
    ) async throws -> [GroupCount]? {
        try await forward(.samples(request)) { try await $0.groupCounts(request, by: labels) }
    }

    public func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        try await forward(.other) { try await $0.wholeSince(tenant, departure: departure) }
    }

    public func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        try await forward(.other) {
            try await $0.wholeSince(tenant, departure: departure, among: known, forQueryFrom: start)
        }
    }

    public func logStamp(lastSeen: Int64) async throws -> Int64 {
        try await forward(.other) { try await $0.logStamp(lastSeen: lastSeen) }
    }

    public func noteMissedWrites(of instance: String) async throws {
        try await forward(.other) { try await $0.noteMissedWrites(of: instance) }
    }

    public func exchangeSenders(_ lines: [String], of tenant: TenantID) async throws -> [String] {
        try await forward(.other) { try await $0.exchangeSenders(lines, of: tenant) }
    }

    public func ruleHeartbeats(adding own: String) async throws -> [String] {
        try await forward(.other) { try await $0.ruleHeartbeats(adding: own) }
    }

    public func newestSent(by tenant: TenantID) async throws -> Int64? {
        try await forward(.other) { try await $0.newestSent(by: tenant) }
    }

    public func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        try await forward(.other) { try await $0.sentSamples(of: tenant) }
    }

    public func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        try await forward(.samples(SelectRequest(tenant: tenant, matchers: [], range: range))) {
            try await $0.changes(of: tenant, in: range)
        }
    }

    public func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        try await forward(.other) { try await $0.statistics(of: tenant) }
    }
}
