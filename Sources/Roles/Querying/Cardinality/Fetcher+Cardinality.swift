internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Calls `body` with the series of ingesters and blocks that have samples in the range.
    ///
    /// A series comes once from each ingester and block that has it.
    ///
    /// - Parameter memory: Accounts for the ingesters' answers while they are in memory.
    func countedSeries(
        _ request: SelectRequest,
        memory: MemoryAccount,
        check: @escaping @Sendable () throws -> Void,
        _ body: (CountedSeries) throws -> Void
    ) async throws {
        let known = try await deletions(request)
        let cutoffs = cutoffs(request)
        for span in cutoffs?.spans(of: request.range) ?? [request.range] {
            let part = SelectRequest(
                tenant: request.tenant,
                matchers: request.matchers,
                range: span
            )
            let recent = try await askIngesters(of: request.tenant) {
                try await $0.countedSeries(part)
            }
            let size = recent.joined().reduce(0) { $0 + $1.columns.size }
            try memory.charge(size)
            let expired = cutoffs?.expired(at: span.start)
            let visible = try await undeleted(recent.joined(), part, known, memory.part())
            for var piece in recent.joined() {
                try check()
                if let expired, !expired.isEmpty {
                    try piece.columns.remove(where: expired.contains)
                }
                if let visible { try piece.columns.remove { !visible.contains($0) } }
                try body(piece)
            }
            memory.release(size)
        }
        let (reader, rules) = try await blocksAndRules(request, known)
        try await reader.countedSeries(request, hiding: rules, memory: memory, check: check, body)
    }

    /// The series of ingesters that have undeleted samples in the range; nil if no deletion applies to samples in
    /// ingesters.
    private func undeleted(
        _ pieces: some Sequence<CountedSeries>,
        _ request: SelectRequest,
        _ known: [SeriesDeletion],
        _ memory: MemoryAccount
    ) async throws -> Set<Labels>? {
        let rules = try pendingRules(request, known).hiding(nil)
        guard rules.concern(.memory) else { return nil }
        var all: Set<Labels> = []
        for piece in pieces {
            for series in 0..<piece.columns.seriesCount {
                let labels = try SeriesCount.labels(series, of: piece.columns)
                if all.insert(labels).inserted { try memory.charge(labels.sizeInList) }
            }
        }
        return Set(try await undeleted(all.sorted(), request, rules))
    }
}

extension LabelColumns {
    fileprivate mutating func remove(where isHidden: (Labels) -> Bool) throws {
        let all = self
        (fingerprints, labelEnds, labelNumbers) = ([], [], [])
        for series in 0..<all.seriesCount
        where !isHidden(try SeriesCount.labels(series, of: all)) {
            addSeries(all.fingerprints[series], all.labelNumbers[all.labels(of: series)])
        }
    }
}
