internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling
internal import Synchronization

/// Distributes the parts of one query among queriers, and computes a part locally if its querier fails or is late.
final class SharedWork: Sendable {
    typealias Peer = QuerierPeers.Peer

    private enum Outcome: Sendable {
        case delivered(PartResult)
        case failed(String)
        case late
        case computed(Result<PartResult, any Error>)
    }

    /// The interval between checks for whether a part is late.
    private static let lookInterval = Duration.milliseconds(100)

    /// The queriers that share the query; nil stands for this querier.
    let team: [Peer?]
    private let stage: ShardStage
    private let peers: QuerierPeers
    private let tenant: TenantID
    /// Limits how many parts this querier computes, and holds in memory, at the same time.
    private let limiter: ConcurrencyLimiter
    private let elapsed: @Sendable () -> Duration
    /// The longest time that a part has taken.
    private let slowest = Mutex<Duration?>(nil)

    /// Prepares to share a query of the tenant; nil if no other querier can take parts.
    init?(of stage: ShardStage, for tenant: TenantID, concurrentParts: Int) {
        guard let peers = stage.settings.peers else { return nil }
        team = peers.team(for: tenant)
        guard team.count > 1 else { return nil }
        self.stage = stage
        self.peers = peers
        self.tenant = tenant
        limiter = ConcurrencyLimiter(count: concurrentParts, use: TenantUse())
        elapsed = Fetcher.stopwatch(stage.clock)
    }

    /// Computes some steps of the query, or its aggregations over some shards.
    ///
    /// - Parameter peer: The querier that is asked to compute the part; nil for this querier.
    /// - Throws: Only errors of this querier, because a part that fails on a peer is computed again here.
    func compute(
        _ query: PlannedQuery,
        _ shards: SeriesShards?,
        on peer: Peer?
    ) async throws -> PartResult {
        guard let peer, !peers.isAvoided(peer, for: tenant) else {
            return try await computeHere(query, shards)
        }
        return try await withTaskGroup(of: Outcome.self) { group in
            defer { group.cancelAll() }
            group.addTask { await self.send(query, shards, to: peer) }
            group.addTask { await self.waitUntilLate() }
            var cause: String?
            for await outcome in group {
                switch outcome {
                case .delivered(let result):
                    stage.metrics.count(part: .delivered)
                    query.read.trace.withLock { $0?.execution.remotePartCount += 1 }
                    return Result<PartResult, any Error>.success(result)
                case .computed(let result):
                    // Avoid the peer only if the part has succeeded on this querier. If it failed here too, the fault
                    // lies with the query and not with the peer.
                    if case .success = result, let cause {
                        stage.metrics.count(part: .takenBack)
                        peers.avoid(peer, for: tenant, because: cause)
                    }
                    return result
                case .failed, .late:
                    if Task.isCancelled { return .failure(QueryError.cancelled) }
                    guard cause == nil else { continue }
                    cause = if case .failed(let text) = outcome { text } else { "it is too slow" }
                    group.addTask { await self.takeBack(query, shards) }
                }
            }
            return .failure(QueryError.cancelled)
        }.get()
    }

    private func send(
        _ query: PlannedQuery,
        _ shards: SeriesShards?,
        to peer: Peer
    ) async -> Outcome {
        var request = query.request
        request.lookbackDelta = query.plan.parameters.lookbackDelta
        let scheduled = query.read.scheduled
        let part = QueryPart(
            request: request,
            shards: shards,
            isSlow: scheduled.isSlow,
            retention: stage.settings.retention.digest(of: request.tenants)
        )
        do {
            let bytes = try await timed {
                try await AnswerMemory.charging(query.read.memory.part().charge) {
                    try await peer.client.compute(part.encoded(), for: tenant)
                }
            }
            let result = try PartResult(decoding: bytes)
            guard (result.steps == nil) == (shards != nil) else { throw PartError.invalid("kind") }
            return .delivered(result)
        } catch {
            return .failed("\(error)")
        }
    }

    /// Waits until a part that was started at the time of this call counts as late.
    ///
    /// A part is late once it has run for three times as long as the slowest finished part, plus one second.
    private func waitUntilLate() async -> Outcome {
        let start = elapsed()
        while (try? await stage.clock.sleep(for: Self.lookInterval)) != nil {
            guard let slowest = slowest.withLock({ $0 }) else { continue }
            if elapsed() - start > slowest * 3 + .seconds(1) { break }
        }
        return .late
    }

    private func takeBack(_ query: PlannedQuery, _ shards: SeriesShards?) async -> Outcome {
        do {
            return .computed(.success(try await computeHere(query, shards)))
        } catch {
            return .computed(.failure(error))
        }
    }

    private func computeHere(
        _ query: PlannedQuery,
        _ shards: SeriesShards?
    ) async throws -> PartResult {
        try await limiter.run(for: tenant) {
            try await timed { try await stage.fetch.compute(query.restarted(), shards) }
        }
    }

    private func timed<Value>(_ body: () async throws -> Value) async rethrows -> Value {
        let start = elapsed()
        let value = try await body()
        let time = elapsed() - start
        slowest.withLock { $0 = max($0 ?? .zero, time) }
        return value
    }
}
