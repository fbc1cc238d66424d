internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// A directory of ingesters for queries that have to be answered completely without reading blocks.
///
/// An ingester that no longer has all its samples of the requested time range counts as missing.
///
/// An acknowledged sample is stored in a write quorum of failure domains. As long as the number of missing domains is
/// below that quorum, at least one of the remaining domains has the sample in memory; see `docs/design/catalog.md`.
final class CompleteIngesters: IngesterDirectory {
    private let base: any IngesterDirectory
    private let request: SelectRequest
    private let clock: any Clock<Duration>
    private let hasMissedChange = Atomic(false)

    init(base: any IngesterDirectory, request: SelectRequest, clock: any Clock<Duration>) {
        self.base = base
        self.request = request
        self.clock = clock
    }

    /// Whether an ingester has seen a change of the ring that this querier has missed.
    ///
    /// This can happen if only this querier cannot reach the database. No answer then counts as complete.
    var isRingOutdated: Bool { hasMissedChange.load(ordering: .relaxed) }

    func readers() -> ReadSet {
        var set = readersWithOneRequired()
        let (departure, known) = (set.knownSince, set.instances.sorted())
        for index in set.members.indices {
            let member = set.members[index]
            set.members[index].client = CompleteIngester(client: member.client) { [self] in
                let since = try await member.client.wholeSince(
                    request.tenant,
                    departure: departure,
                    among: known,
                    forQueryFrom: request.range.start
                )
                guard let since else { return hasMissedChange.store(true, ordering: .relaxed) }
                guard since <= request.range.start else { throw IncompleteAnswer(since: since) }
            }
        }
        return set
    }

    /// The earliest start time of a query that the ingesters can currently answer without blocks; nil if there is none.
    func answerableSince() async -> Int64? {
        let set = readersWithOneRequired()
        var domains: [UInt32: Int64] = [:]
        for missing in set.missing { domains[missing.domain] = .max }
        let times = await times(set)
        for (index, member) in set.members.enumerated() {
            let since = times[index] ?? .max
            domains[member.domain] = max(domains[member.domain] ?? .min, since)
        }
        let needed = domains.values.sorted(by: >).dropFirst(set.tolerated)
        return needed.first == .max ? nil : needed.first
    }

    /// The ingesters on the ring, with the failure tolerance lowered so that at least one failure domain has to answer.
    ///
    /// Ingesters that have left the ring may have had samples in the requested time range. Only a current member can
    /// rule that out, so one answer is always needed.
    private func readersWithOneRequired() -> ReadSet {
        var set = base.readers()
        if set.members.isEmpty, set.missing.isEmpty {
            set.missing = [ReadSet.Missing(instance: "the ingesters that have left", domain: 0)]
        }
        let domains = Set(set.members.map(\.domain) + set.missing.map(\.domain))
        set.tolerated = min(set.tolerated, domains.count - 1)
        return set
    }

    /// The time from which each member has all samples in memory, keyed by the member's index in `set`.
    ///
    /// Members that do not answer soon are left out.
    private func times(_ set: ReadSet) async -> [Int: Int64] {
        guard !set.members.isEmpty else { return [:] }
        let known = set.instances.sorted()
        return await withTaskGroup(of: (Int, Int64)?.self) { group in
            for (index, member) in set.members.enumerated() {
                group.addTask {
                    let since = try? await member.client.wholeSince(
                        self.request.tenant,
                        departure: set.knownSince,
                        among: known,
                        forQueryFrom: .max
                    )
                    return (index, since ?? .max)
                }
            }
            group.addTask {
                try? await self.clock.sleep(for: Self.patience)
                return nil
            }
            var times: [Int: Int64] = [:]
            for await time in group {
                guard let time else { break }
                times[time.0] = time.1
                if times.count == set.members.count { break }
            }
            group.cancelAll()
            return times
        }
    }

    /// How long to wait for each ingester to report the time from which it has all samples.
    ///
    /// The wait is short, because that time is needed only for an error message.
    private static let patience = Duration.milliseconds(500)
}

/// The error of an ingester that lacks samples of the requested times.
private struct IncompleteAnswer: Error, CustomStringConvertible {
    let since: Int64

    var description: String { "it has all samples from \(PartialAnswer.text(since)) on" }
}

/// A client that checks, after each response, whether the ingester still has all samples of the requested range.
///
/// The check comes after the response, because samples that leave memory during the call may be missing from the
/// response.
private struct CompleteIngester: ForwardingIngesterClient {
    let client: any IngesterClient
    let check: @Sendable () async throws -> Void

    func forward<Answer: Sendable>(
        _ kind: IngesterCallKind,
        _ call: @escaping @Sendable (any IngesterClient) async throws -> Answer
    ) async throws -> Answer {
        let answer = try await call(client)
        try await check()
        return answer
    }
}

/// A store without blocks.
struct NoBlocks: BlockStore {
    func publish(_ block: NewBlock) async throws -> Bool {
        throw StoreError.unavailable("there is no store")
    }

    func blocks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockRecord] {
        []
    }

    func read(_ block: BlockRecord, ranges: [Range<Int>]) async throws -> [[UInt8]] {
        throw StoreError.missing("block \(block.id)")
    }

    func read(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        guard let first = wanted.first else { return [] }
        throw StoreError.missing("block \(first.block.id)")
    }
}
