internal import ClusterInterface
internal import HashRing
internal import Ingestion
internal import MetricsModel
internal import Synchronization

/// An ingester as other processes reach it, over the simulated network.
struct RemoteIngester: ForwardingIngesterClient {
    let process: SimulatedProcess
    let identity: IngesterIdentity
    let address: String
    let cluster: SimulatedCluster

    private var network: SimulatedNetwork { cluster.network }
    private var plantedBug: PlantedBug? { cluster.settings.plantedBug }

    static let writeTimeout = Duration.seconds(5)
    private static let readTimeout = Duration.seconds(20)
    /// The time limit for flushing a tenant, which is long because the flush waits for the database.
    private static let storeTimeout = Duration.seconds(60)

    /// Returns the endpoint at `address`, which may by now belong to another ingester.
    private func resolve() -> Endpoint<ServedIngester> {
        cluster.machines.first { $0.address == address }?.endpoint ?? Endpoint(address)
    }

    private func call<Answer: Sendable>(
        within timeout: Duration = readTimeout,
        isWrite: Bool = false,
        read: SelectRequest? = nil,
        _ body: @escaping @Sendable (Ingester) async throws -> Answer
    ) async throws -> Answer {
        try await network.call(from: process, to: resolve(), within: timeout) {
            try await body(try $0.admitting(identity, isWrite: isWrite, read: read))
        }
    }

    func forward<Answer: Sendable>(
        _ kind: IngesterCallKind,
        _ body: @escaping @Sendable (any IngesterClient) async throws -> Answer
    ) async throws -> Answer {
        switch kind {
        case .write: try await call(within: Self.writeTimeout, isWrite: true, body)
        case .samples(let request): try await call(read: request, body)
        case .flush: try await call(within: Self.storeTimeout, body)
        case .other: try await call(body)
        }
    }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        if batch.withdrawnReceipt != nil, plantedBug == .refusedValueKept { return WriteAnswer() }
        return try await forward(.write) { try await $0.write(batch) }
    }

    /// Only an ingester in the same process answers this.
    func pages(_ request: SelectRequest) async throws -> SeriesPages? { nil }

    /// Only an ingester in the same process answers this.
    func groupCounts(_ request: SelectRequest, by labels: [String]) async throws -> [GroupCount]? {
        nil
    }

    func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        try await stream(request, take) { try await $0.streamSeries(request, $1) }
    }

    func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        if plantedBug == .formerShardsForgotten, !isInPresentShard(of: read.request.tenant) {
            return .complete(hasFlushedLately: true)
        }
        let pass: (ReplicaPiece) async throws -> Void = { try await take(planted(in: $0)) }
        let sent = ReplicaRead(read.request, read.content)
        let end = try await stream(read.request, pass) { try await $0.read(sent, $1) }
        let hidesFlush = plantedBug == .flushUnreported && end != .unsupported
        return hidesFlush ? .complete(hasFlushedLately: false) : end
    }

    func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        let sent = try await call { try await $0.sentSamples(of: tenant) }
        return plantedBug == .sendersIgnored ? .nothing(servingSince: nil) : sent
    }

    private func isInPresentShard(of tenant: TenantID) -> Bool {
        let ring = HashRing(members: cluster.database.allMembers()) { $0.state.takesWrites }
        let size = cluster.limits(of: tenant, in: process.name).ingestionTenantShardSize
        let shard = ShuffleShard(tenant: tenant.name, size: size).writers(
            of: ring,
            replicationFactor: cluster.settings.replicationFactor
        )
        return shard?.contains { ring.members[$0].instance == identity.instance } ?? true
    }

    private func planted(in piece: ReplicaPiece) -> ReplicaPiece {
        switch (piece, plantedBug) {
        case (.series(var digests, let series), .digestsIgnoreSamples):
            digests.checksums = digests.fingerprints.map(\.low)
            return .series(digests, series)
        case (.newest(var newest), .seriesCountedByReplica):
            let salt = UInt64(identity.instance.utf8.last ?? 0)
            for index in newest.fingerprints.indices { newest.fingerprints[index].low ^= salt }
            return .newest(newest)
        default: return piece
        }
    }

    /// Streams an answer.
    ///
    /// Every piece is a separate message. If one is lost, all later pieces are lost too.
    private func stream<Piece: Sendable, End: Sendable>(
        _ request: SelectRequest,
        _ take: (Piece) async throws -> Void,
        _ body:
            @escaping @Sendable (Ingester, @escaping @Sendable (Piece) async throws -> Void)
            async throws -> End
    ) async throws -> End {
        let (pieces, end) = try await call(read: request) { [network] ingester in
            let pieces = Mutex<[Piece]>([])
            let end = try await body(ingester) { piece in
                pieces.withLock { $0.append(piece) }
                try await network.pause()
            }
            return (pieces.withLock { $0 }, end)
        }
        for piece in pieces {
            try await network.pause()
            guard process.isAlive else { throw CancellationError() }
            guard !network.isLost(from: resolve().name, to: process.name) else {
                throw NetworkError.timedOut
            }
            try await take(piece)
        }
        return end
    }

    func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        let since = try await call {
            try await $0.wholeSince(tenant, departure: departure, among: known, forQueryFrom: start)
        }
        return plantedBug == .flushedSamplesForgotten ? .min : since
    }

    func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        let request = SelectRequest(tenant: tenant, matchers: [], range: range)
        let changes = try await call(read: request) { try await $0.changes(of: tenant, in: range) }
        // The planted bug keeps only the last change, and the first one, which represents the start of the ingester.
        return plantedBug == .lateSamplesUnreported
            ? changes.prefix(1) + changes.dropFirst().suffix(1) : changes
    }
}
