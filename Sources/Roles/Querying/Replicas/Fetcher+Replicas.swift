internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Reads from replicas in such a way that each series is normally transferred only once; see `docs/design/merging.md`.
extension Fetcher {
    private typealias Answers = [Int: ReplicaReads.Answer]

    /// The maximum number of series that are requested by fingerprint in one call to an ingester.
    private static let maximumNamed = 1 << 16

    /// Fetches series from some ingesters and only digests (per-series checksums) from the others, then fetches the
    /// series whose digests differ.
    ///
    /// - Parameter memory: Accounts for the result.
    /// - Returns: nil if the comparison is not possible. The caller must then fetch all series from all ingesters.
    func compare(
        _ content: @escaping @Sendable (ReplicaRead.Detail) -> ReplicaRead.Content,
        _ request: SelectRequest,
        _ readers: ReadSet,
        _ memory: MemoryAccount
    ) async throws -> Asked<SeriesPages>? {
        let asked = try await withReads(of: request.tenant, memory) { reads in
            try await compare({ ReplicaRead(request, content($0)) }, readers, reads)
        }
        if let asked { try memory.charge(asked.answer.size) }
        return asked
    }

    /// Reads the series when there is only one ingester to ask; nil if that ingester does not support this call.
    ///
    /// - Parameter memory: Accounts for the result.
    func readAlone(
        _ request: SelectRequest,
        _ readers: ReadSet,
        _ memory: MemoryAccount
    ) async throws -> Asked<SeriesPages>? {
        let asked = try await withReads(of: request.tenant, memory) { reads in
            do {
                let asked = try await ask(readers, within: request.range) {
                    try await reads.read(ReplicaRead(alone: request), from: $1).series
                }
                try reads.check()
                return asked.map { $0.first ?? SeriesPages() }
            } catch {
                // If the read was aborted, report that cause instead of the ingester error that resulted from it.
                try reads.check()
                throw error
            }
        }
        if let asked { try memory.charge(asked.answer.size) }
        return asked
    }

    /// Collects the response pieces of each ingester that answers; nil if any ingester does not support this call.
    func readAll(
        _ read: ReplicaRead,
        _ readers: ReadSet,
        _ memory: MemoryAccount
    ) async throws -> Asked<[[ReplicaPiece]]>? {
        try await withReads(of: read.request.tenant, memory) { reads in
            // An ingester in this process builds its whole response before it delivers the first piece, so that memory
            // is charged too.
            let (answers, failures) = try await AnswerMemory.charging(memory.part().charge) {
                await askAll(readers) { try await reads.read(read, from: $1) }
            }
            try reads.check()
            try conclude(readers, answers, failures, read.request.range)
            return asked(
                readers.members.indices.compactMap { answers[$0]?.pieces },
                readers,
                answers
            )
        }
    }

    private func withReads<Result>(
        of tenant: TenantID,
        _ memory: MemoryAccount,
        _ body: (ReplicaReads) async throws -> Result?
    ) async throws -> Result? {
        let reads = ReplicaReads(of: tenant, memory: memory, probe: probe, clock: clock)
        defer { reads.release() }
        do { return try await body(reads) } catch ReadAbort.unsupported { return nil }
    }

    private func compare(
        _ read: @escaping @Sendable (ReplicaRead.Detail) -> ReplicaRead,
        _ readers: ReadSet,
        _ reads: ReplicaReads
    ) async throws -> Asked<SeriesPages>? {
        let chosen = senders.senders(among: readers)
        var (answers, failures) = try await ask(readers, sending: chosen, reads) { member, client in
            try await reads.read(read(chosen.contains(member) ? .all : .digestsOnly), from: client)
        }
        try conclude(readers, answers, failures, read(.all).request.range)
        let members = answers.keys.sorted()
        var sent = ReplicaReads.Answer()
        for answer in members.filter(chosen.contains).compactMap({ answers[$0] }) {
            sent.append(answer)
        }
        var comparison = ReplicaComparison(
            sent: sent.pieces.compactMap(\.digests),
            told: members.filter { !chosen.contains($0) }.map { member in
                (
                    member, readers.members[member].domain,
                    answers[member]?.pieces.compactMap(\.digests) ?? []
                )
            }
        )
        var later: [PackedSeries] = []
        while true {
            let wanted = comparison.nextRound { senders.isNear(readers.members[$0]) }
            if wanted.isEmpty { break }
            onFetchedAgain(wanted.values.reduce(0) { $0 + $1.count })
            let fetched = try await fetch(wanted, read, readers, reads)
            for member in wanted.keys.sorted() {
                guard let answer = fetched[member] else { return nil }
                if answer.hasFlushedLately { answers[member]?.hasFlushedLately = true }
                comparison.note(answer.pieces.compactMap(\.digests))
                later += answer.series.pages
            }
        }
        guard !later.isEmpty else { return asked(sent.series, readers, answers) }
        return asked(SeriesPages(PackedSeries.merge(sent.series.pages, later)), readers, answers)
    }

    /// Fetches the wanted series from each member by fingerprint; members with no wanted series are not contacted.
    private func fetch(
        _ wanted: [Int: [Fingerprint]],
        _ read: @escaping @Sendable (ReplicaRead.Detail) -> ReplicaRead,
        _ readers: ReadSet,
        _ reads: ReplicaReads
    ) async throws -> Answers {
        reads.beginRound()
        return try await ask(readers, sending: Set(wanted.keys), reads) { member, client in
            var answer = ReplicaReads.Answer()
            let all = wanted[member] ?? []
            for start in stride(from: 0, to: all.count, by: Self.maximumNamed) {
                let some = Array(all[start...].prefix(Self.maximumNamed))
                answer.append(try await reads.read(read(.only(some)), from: client))
            }
            return answer
        }.answers
    }

    /// Asks all members, and waits longer for those that send series than for those that send only digests.
    private func ask(
        _ readers: ReadSet,
        sending: Set<Int>,
        _ reads: ReplicaReads,
        _ ask: @escaping @Sendable (Int, any IngesterClient) async throws -> ReplicaReads.Answer
    ) async throws -> (answers: Answers, failures: [String]) {
        let asked = await askAll(
            readers,
            longerWait: { $0.isDisjoint(with: sending) ? .zero : reads.patience() },
            ask
        )
        try reads.check()
        if Task.isCancelled { throw QueryError.cancelled }
        senders.avoid(
            sending.sorted().filter { asked.answers[$0] == nil }
                .map { readers.members[$0].instance }
        )
        return asked
    }

    private func asked<Answer>(
        _ answer: Answer,
        _ readers: ReadSet,
        _ answers: Answers
    ) -> Asked<Answer> {
        let isWhole = readers.isWhole(answers)
        let isUnflushed = isWhole && !answers.values.contains(where: \.hasFlushedLately)
        return Asked(
            answer: answer,
            isWhole: isWhole,
            unflushed: isUnflushed ? readers.members.map(\.instance) : nil
        )
    }
}
