public import ChunkCoding
public import MetricsModel

/// The calls of distributors and queriers to one ingester, in this process or over the network.
///
/// Every call may throw ``IngesterError`` or an error of the transport, which means that the ingester did not answer.
public protocol IngesterClient: Sendable {
    /// Stores a batch; returns once it is durable.
    func write(_ batch: WriteBatch) async throws -> WriteAnswer

    /// Returns the series with samples in the range, sorted by labels; the samples are in encoded chunks.
    ///
    /// Chunks may extend beyond the range, may overlap, and may contain a sample twice.
    func select(_ request: SelectRequest) async throws -> [SelectedSeries]

    /// Returns the same series as ``select(_:)``, packed into pages and all in one response.
    ///
    /// - Returns: nil if the ingester is in another process.
    func pages(_ request: SelectRequest) async throws -> SeriesPages?

    /// Streams the same series as ``select(_:)`` in pieces, in the order of their fingerprints.
    ///
    /// Each piece is built only after `take` has returned for the previous piece, so neither side holds the whole
    /// response. When the call returns, `take` has received all pieces.
    ///
    /// - Parameter take: Receives each piece. If it throws, the call ends.
    func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws

    /// Performs the given read and streams the response in pieces.
    ///
    /// Each piece is built only after `take` has returned for the previous piece. Queries fall back to `select`,
    /// `pages` and `streamSeries` only if this call is unsupported.
    ///
    /// - Parameter take: Receives each piece. If it throws, the call ends.
    func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd

    /// Label sets of series with samples in the range, sorted.
    func series(_ request: SelectRequest) async throws -> [Labels]

    /// Label names of the series that match, sorted.
    func labelNames(_ request: SelectRequest) async throws -> [String]

    /// Values of one label over the series that match, sorted.
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String]

    /// The exemplars of the matching series within the time range, grouped by series and sorted by labels.
    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars]

    /// The metadata of one metric or of all metrics; a metric has several entries if its senders disagree.
    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata]

    /// Flushes all samples of a tenant that are in memory now.
    ///
    /// The call returns once the blocks are committed and a crash can no longer make the ingester flush the same
    /// samples again.
    func storeSamples(of tenant: TenantID) async throws

    /// Returns the series with samples in the range, so that the caller can count them.
    ///
    /// Each series occurs once. The labels are stored in columns, and each element of the result has a bounded size.
    func countedSeries(_ request: SelectRequest) async throws -> [CountedSeries]

    /// Counts the series whose newest sample in the range is not a staleness marker.
    ///
    /// - Parameter labels: The names of the labels that the series are grouped by.
    /// - Returns: nil if the ingester cannot compute the counts; the caller then has to use ``select(_:)``.
    func groupCounts(_ request: SelectRequest, by labels: [String]) async throws -> [GroupCount]?

    /// Returns the timestamp from which onwards this ingester still has all of a tenant's samples in memory.
    ///
    /// The result is in milliseconds since the Unix epoch. If the ingester has accepted a sample with this or a later
    /// timestamp, that sample can be read without reading a block. The result never decreases while the ingester runs.
    ///
    /// - Parameter departure: The last time at which another ingester may have left the ring, in milliseconds. Samples
    ///   that arrived before that time may exist only in the blocks that the departed ingester flushed. So the result
    ///   is later than any timestamp that such a sample can have.
    func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64

    /// Like ``wholeSince(_:departure:)``, for a querier that cannot read the ring.
    ///
    /// This ingester may still be able to read the ring, so it also takes into account the departures that it has seen.
    ///
    /// - Parameters:
    ///   - known: The ingesters on the querier's copy of the ring; empty if the querier does not send their names.
    ///   - start: The earliest timestamp that the query needs.
    /// - Returns: nil if the querier's copy of the ring is outdated. This is the case if an ingester has joined or left
    ///   the ring and may have samples for the query.
    func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64?

    /// The timestamp of the newest sample that a client has sent for a tenant.
    ///
    /// For a sample with a timestamp in the future, the time of its arrival is used instead.
    ///
    /// - Returns: Milliseconds since the Unix epoch; nil if no sample has arrived since the ingester started.
    func newestSent(by tenant: TenantID) async throws -> Int64?

    /// Like ``newestSent(by:)``, but an ingester without such a sample also tells since when it has been serving.
    func sentSamples(of tenant: TenantID) async throws -> SentSamples

    /// Returns the stamp of the ingester's write-ahead log, a number that increases as the log grows.
    ///
    /// `lastSeen` is the stamp that the caller saw last. If the log has never had that stamp, the ingester is running
    /// on an old copy of its disk.
    func logStamp(lastSeen: Int64) async throws -> Int64

    /// Tells this ingester that another ingester, `instance`, has missed writes.
    ///
    /// Some of this ingester's samples may therefore lack a replica.
    func noteMissedWrites(of instance: String) async throws

    /// Stores the current senders of the given series, and returns the senders that were stored before for these
    /// series.
    ///
    /// A sender is a client that writes the series. Each line consists of the key of one series, a space, and a
    /// description of the sender. From the returned lines, a distributor learns which other clients write the same
    /// series through other distributors.
    func exchangeSenders(_ lines: [String], of tenant: TenantID) async throws -> [String]

    /// Records the heartbeat of a rule-evaluating process, and returns the recent heartbeats of all such processes.
    ///
    /// Each heartbeat begins with the name of its process and a space.
    func ruleHeartbeats(adding own: String) async throws -> [String]

    /// The changes to a tenant's samples in memory, ordered so that the latest change comes last.
    ///
    /// The first entry represents the ingester's startup, which counts as a change to every time range. The latest
    /// change is always included, even if it lies outside `range`. Each change is recorded before its samples can be
    /// read.
    ///
    /// - Parameter range: The time range of interest; changes to samples outside of it may be omitted.
    /// - Returns: An empty array if the ingester does not record changes.
    func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange]

    /// Statistics of the ingester's memory for each tenant, in any order.
    ///
    /// - Parameter tenant: The only tenant to report on; nil for all tenants.
    func statistics(of tenant: TenantID?) async throws -> [TenantStatistics]

    /// Why there is no connection to the ingester; nil while it is connected, and before any connection attempt has
    /// failed.
    var unreachableCause: String? { get }
}

/// Default implementations, which use a slower method, report that the call is unsupported, or throw.
extension IngesterClient {
    /// Returns nil by default, so the caller has to stream the series.
    public func pages(_ request: SelectRequest) async throws -> SeriesPages? { nil }

    /// Returns `unsupported` by default, so the caller has to use the other read methods.
    public func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd { .unsupported }

    /// Calls ``select(_:)``, for clients that cannot stream.
    public func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        try await streamList(request, take)
    }

    /// Calls ``select(_:)`` and passes its series on in pieces.
    public func streamList(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        let seed = TenantSeed(request.tenant)
        let series = try await select(request)
        let order = series.indices.map { (Fingerprint(seed: seed, labels: series[$0].labels), $0) }
            .sorted { $0 < $1 }
        var packer = SeriesPacker()
        for (fingerprint, index) in order {
            for piece in packer.add(fingerprint, series[index]) { try await take(piece) }
        }
        if let piece = packer.finish() { try await take(piece) }
    }

    /// Returns nil by default, so the caller has to use ``select(_:)``.
    public func groupCounts(
        _ request: SelectRequest,
        by labels: [String]
    ) async throws -> [GroupCount]? { nil }

    /// By default the ingester can always be reached.
    public var unreachableCause: String? { nil }

    /// By default changes are not recorded, so that no result is cached.
    public func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        []
    }

    /// By default the call is refused: an empty list would wrongly mean that there are no tenants.
    public func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        throw IngesterError.invalidRequest("it has no statistics")
    }

    /// By default the call is refused: nil would wrongly mean that the tenant sends nothing.
    public func newestSent(by tenant: TenantID) async throws -> Int64? {
        throw IngesterError.invalidRequest("it does not know the newest sample of a tenant")
    }

    public func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        try await newestSent(by: tenant).map { .newest($0) } ?? .nothing(servingSince: nil)
    }

    public func logStamp(lastSeen: Int64) async throws -> Int64 {
        throw IngesterError.invalidRequest("it knows no stamp of its log")
    }

    public func noteMissedWrites(of instance: String) async throws {
        throw IngesterError.invalidRequest("it does not make up for missed writes")
    }

    public func exchangeSenders(_ lines: [String], of tenant: TenantID) async throws -> [String] {
        []
    }

    public func ruleHeartbeats(adding own: String) async throws -> [String] {
        throw IngesterError.invalidRequest("it keeps no heartbeats")
    }

    /// By default the call is refused, because doing nothing would let a deletion miss the samples that are in memory.
    public func storeSamples(of tenant: TenantID) async throws {
        throw IngesterError.invalidRequest("it cannot flush the samples of a tenant")
    }

    /// Returns `Int64.max` by default, which means that no time range is known to be completely in memory.
    public func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 { .max }

    /// By default, calls ``wholeSince(_:departure:)``, which suits an ingester that knows nothing about the ring.
    public func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        try await wholeSince(tenant, departure: departure)
    }

    public func countedSeries(_ request: SelectRequest) async throws -> [CountedSeries] {
        try await countedByLabelSets(request)
    }

    /// Builds the result from label sets alone, for ingesters that cannot count chunks.
    public func countedByLabelSets(_ request: SelectRequest) async throws -> [CountedSeries] {
        let seed = TenantSeed(request.tenant)
        var builder = LabelColumnsBuilder()
        for labels in try await series(request) {
            builder.add(Fingerprint(seed: seed, labels: labels), key: labels.key)
        }
        return builder.finish().map { CountedSeries($0) }
    }
}

/// Selects series of a tenant in a time range.
public struct SelectRequest: Sendable, Equatable {
    public var tenant: TenantID
    /// The matchers, all of which a series must pass; without matchers, every series is selected.
    public var matchers: [LabelMatcher]
    public var range: TimeRange
    /// The query shards whose series are needed.
    ///
    /// Only ``IngesterClient/read(_:_:)`` applies this filter; the other calls return the series of all shards.
    public var shards = SeriesShards.all
    /// The maximum number of entries that the caller needs; nil for all.
    ///
    /// The limit applies to lists of series, label names and label values, and selects the first entries of the list. A
    /// response may have more entries, because ingesters of earlier versions ignore the limit.
    package var limit: Int?

    public init(tenant: TenantID, matchers: [LabelMatcher], range: TimeRange) {
        self.tenant = tenant
        self.matchers = matchers
        self.range = range
    }
}

/// One series of a response.
public struct SelectedSeries: Sendable {
    public var labels: Labels
    /// The chunks, ordered by ascending start.
    public var chunks: [EncodedChunk]

    public init(labels: Labels, chunks: [EncodedChunk]) {
        self.labels = labels
        self.chunks = chunks
    }
}

/// The exemplars of one series in a response.
public struct SelectedExemplars: Sendable, Equatable {
    public var labels: Labels
    /// The exemplars, ordered by ascending time; not empty.
    public var exemplars: [Exemplar]

    public init(labels: Labels, exemplars: [Exemplar]) {
        self.labels = labels
        self.exemplars = exemplars
    }
}

/// Selects metadata of a tenant.
public struct MetadataRequest: Sendable, Equatable {
    public var tenant: TenantID
    /// The metric name; nil for all metrics.
    public var metric: String?

    public init(tenant: TenantID, metric: String? = nil) {
        self.tenant = tenant
        self.metric = metric
    }
}

/// An error of an ingester.
///
/// Unless the request is invalid, a later retry or another replica may succeed.
public enum IngesterError: Error, Equatable, CustomStringConvertible {
    /// The ingester is starting, leaving or read-only.
    case notAcceptingWrites(state: String)
    /// The ingester is replaying its log: a response would have gaps.
    case notAcceptingReads(state: String)
    /// The ingester cannot write samples to disk.
    case storageFailed(String)
    /// The ingester would exceed a limit on what it keeps in memory; `what` names the limited quantity.
    case overloaded(what: String, limit: Int)
    /// The request is invalid; a retry cannot succeed.
    case invalidRequest(String)

    public var description: String {
        switch self {
        case .notAcceptingWrites(let state): "ingester accepts no writes: it is \(state)"
        case .notAcceptingReads(let state): "ingester accepts no reads: it is \(state)"
        case .storageFailed(let cause): "ingester cannot store samples: \(cause)"
        case .overloaded(let what, let limit): "ingester is overloaded: more than \(limit) \(what)"
        case .invalidRequest(let what): "ingester refuses the request: \(what)"
        }
    }
}
