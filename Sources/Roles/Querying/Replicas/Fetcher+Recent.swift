internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Fetches recent series and labels from the ingesters.
extension Fetcher {
    /// The merged series of all ingesters.
    func recent(
        _ request: SelectRequest,
        _ memory: MemoryAccount
    ) async throws -> Asked<SeriesPages> {
        try await withReaders(of: request.tenant) { readers -> Asked<SeriesPages> in
            let asked =
                readers.members.count == 1
                ? try await readAlone(request, readers, memory)
                : try await compare(ReplicaRead.Content.samples, request, readers, memory)
            if let asked { return asked }
            return try await merge(request, memory, readers, into: nil)
        }
    }

    /// The sorted label sets from all ingesters; the memory of the result stays charged until the read ends.
    func recentSeries(_ request: SelectRequest) async throws -> Asked<[Labels]> {
        let asked = try await seriesLists(request).map(SortedUnion.labels)
        try lists.charge(asked.answer.reduce(0) { $0 + $1.sizeInList })
        return asked
    }

    /// The sorted values of a label from all ingesters; the memory of the result stays charged until the read ends.
    ///
    /// - Parameter name: The label whose values are listed; nil to list the names of all labels.
    func recentLabels(_ name: String?, _ request: SelectRequest) async throws -> Asked<[String]> {
        let asked = try await labelLists(name, request).map(SortedUnion.strings)
        try lists.charge(asked.answer.sizeInList)
        return asked
    }

    /// The ingesters' label sets, as several lists that may overlap.
    private func seriesLists(_ request: SelectRequest) async throws -> Asked<[[Labels]]> {
        try await withReaders(of: request.tenant) { readers in
            // With a limit, each ingester sends a different subset of series, so their digests cannot be compared.
            if readers.members.count > 1, request.limit == nil,
                let asked = try await compare(
                    ReplicaRead.Content.labelSets,
                    request,
                    readers,
                    lists
                )
            {
                defer { lists.release(asked.answer.size) }
                let copy = lists.part()
                defer { extendLifetime(copy) }
                try copy.charge(asked.answer.size)
                return asked.map {
                    [$0.pages.flatMap { page in (0..<page.count).map(page.labels) }]
                }
            }
            return try await ask(readers, within: request.range) { try await $1.series(request) }
        }
    }

    /// The values of a label in each ingester.
    private func labelLists(
        _ name: String?,
        _ request: SelectRequest
    ) async throws -> Asked<[[String]]> {
        try await withReaders(of: request.tenant) { readers in
            let read = ReplicaRead(request, name.map { .labelValues($0) } ?? .labelNames)
            if readers.members.count > 1, let asked = try await readAll(read, readers, lists) {
                return asked.map { $0.map { $0.flatMap(\.texts) } }
            }
            return try await ask(readers, within: request.range) { _, client in
                guard let name else { return try await client.labelNames(request) }
                return try await client.labelValues(name, request)
            }
        }
    }

    /// The merged series of all ingesters, sorted by labels; only a part of the series is in memory at a time.
    ///
    /// - Parameter newSorter: Creates the sorter. It is called again if the ingesters have to be asked again.
    func sortedRecent(
        _ request: SelectRequest,
        _ memory: MemoryAccount,
        _ newSorter: () -> SeriesSorter
    ) async throws -> SortedSeries {
        try await withReaders(of: request.tenant) { readers in
            let sorter = newSorter()
            let asked = try await merge(request, memory, readers, into: sorter)
            return Asked(answer: try sorter.finish(), isWhole: asked.isWhole)
        }.answer
    }

    /// Merges the series of all ingesters while they arrive.
    ///
    /// - Parameter sorter: If given, it receives the series, and the returned pages are empty.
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
