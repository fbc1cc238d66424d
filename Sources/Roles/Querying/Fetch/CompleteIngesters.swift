internal import ClusterInterface
internal import MetricsModel

/// Ingesters whose answers have to be complete without blocks.
///
/// An ingester that no longer has all its samples of the requested times counts as missing.
///
/// An acknowledged sample is in as many failure domains as a write needs. As long as fewer domains than that are
/// missing, one of the others has the sample in memory; see `docs/decisions/catalog.md`.
struct CompleteIngesters: IngesterDirectory {
    let base: any IngesterDirectory
    let request: SelectRequest
    let clock: any Clock<Duration>

    func readers() -> ReadSet {
        var set = readersWithOneRequired()
        for index in set.members.indices {
            let member = set.members[index]
            set.members[index].client = CompleteIngester(client: member.client) { [set, request] in
                let since = try await member.client.wholeSince(
                    request.tenant,
                    departure: set.knownSince
                )
                guard since <= request.range.start else { throw IncompleteAnswer(since: since) }
            }
        }
        return set
    }

    /// The earliest time from which ingesters can answer without blocks now; nil if there is none.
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

    /// The ingesters on the ring, of which at least one failure domain has to answer, however few there are.
    ///
    /// Only a member that answers shows that the ingesters which have left had no samples of the requested times.
    private func readersWithOneRequired() -> ReadSet {
        var set = base.readers()
        if set.members.isEmpty, set.missing.isEmpty {
            set.missing = [ReadSet.Missing(instance: "the ingesters that have left", domain: 0)]
        }
        let domains = Set(set.members.map(\.domain) + set.missing.map(\.domain))
        set.tolerated = min(set.tolerated, domains.count - 1)
        return set
    }

    /// The time from which each member has all samples, by index.
    ///
    /// Members that do not answer soon are left out.
    private func times(_ set: ReadSet) async -> [Int: Int64] {
        guard !set.members.isEmpty else { return [:] }
        return await withTaskGroup(of: (Int, Int64)?.self) { group in
            for (index, member) in set.members.enumerated() {
                group.addTask {
                    let since = try? await member.client.wholeSince(
                        request.tenant,
                        departure: set.knownSince
                    )
                    return (index, since ?? .max)
                }
            }
            group.addTask {
                try? await clock.sleep(for: Self.patience)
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

    /// How long an error message may wait for this information.
    private static let patience = Duration.milliseconds(500)
}

/// The error of an ingester that lacks samples of the requested times.
private struct IncompleteAnswer: Error, CustomStringConvertible {
    let since: Int64

    var description: String { "it has all samples from \(PartialAnswer.text(since)) on" }
}

/// Checks after each answer of an ingester whether the ingester has all samples.
///
/// The check comes after the answer, because samples that leave memory in the meantime may be missing in it.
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
