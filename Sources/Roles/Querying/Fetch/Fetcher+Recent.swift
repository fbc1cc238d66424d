internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// The samples that ingesters have.
extension Fetcher {
    /// The series of an ingester in this process, or the merged series of others.
    func recent(_ request: SelectRequest, _ memory: MemoryAccount) async throws -> SeriesPages {
        try await withReaders(of: request.tenant) { readers -> Asked<SeriesPages> in
            if readers.members.count == 1 {
                let asked = try await ask(readers, within: request.range) {
                    try await $1.pages(request)
                }
                if let pages = asked.answer.first ?? SeriesPages() {
                    try memory.charge(pages.size)
                    return Asked(answer: pages, isWhole: asked.isWhole)
                }
            }
            return try await merge(request, memory, readers, into: nil)
        }
    }

    /// The same series sorted by labels, with a part of them in memory at a time.
    ///
    /// - Parameter newSorter: Called again if the ingesters have to be asked again.
    func sortedRecent(
        _ request: SelectRequest,
        _ memory: MemoryAccount,
        _ newSorter: () -> SeriesSorter
    ) async throws -> SortedSeries {
        try await withReaders(of: request.tenant) { readers in
            let sorter = newSorter()
            let asked = try await merge(request, memory, readers, into: sorter)
            return Asked(answer: try sorter.finish(), isWhole: asked.isWhole)
        }
    }

    /// Merges the series of ingesters while they arrive.
    ///
    /// - Parameter sorter: Takes the series; the answer then has none.
    private func merge(
        _ request: SelectRequest,
        _ memory: MemoryAccount,
        _ readers: ReadSet,
        into sorter: SeriesSorter?
    ) async throws -> Asked<SeriesPages> {
        let streams = SeriesStreams(
            count: readers.members.count,
            seed: TenantSeed(request.tenant),
            sorter: sorter,
            memory: memory,
            clock: clock
        )
        var (answers, failures) = await askAll(readers) { number, client in
            try await streams.read(number, client, request)
        }
        let (merged, damage) = try streams.finish(count: readers.members.count)
        for (number, error) in damage where answers.removeValue(forKey: number) != nil {
            failures.append("\(readers.members[number].instance): \(error)")
        }
        try conclude(readers, answers, failures, request.range)
        return Asked(answer: merged, isWhole: readers.isWhole(answers))
    }
}
