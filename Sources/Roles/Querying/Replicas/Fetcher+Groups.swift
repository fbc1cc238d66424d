internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Counts the matching series, grouped by `labels`; nil if they cannot be counted without reading their samples.
    ///
    /// - Parameter fewest: The result is nil if fewer than this many series in blocks may match the request. This
    ///   minimum does not apply if there are no blocks to read.
    func groupCounts(
        _ request: SelectRequest,
        by labels: [String],
        fewestInBlocks fewest: Int,
        memory: MemoryAccount,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> [GroupCount]? {
        guard !request.range.isEmpty, cutoffs(request) == nil else { return nil }
        let groups: [GroupCount]
        do {
            let known = try await deletions(request)
            guard known.allSatisfy({ $0.phase == .done }) else { return nil }
            let asked = try await withReaders(of: request.tenant) {
                try await allowing(nil).recentGroups(request, by: labels, $0, memory)
            }
            // Blocks are read after the ingesters, so that a sample that is flushed meanwhile is found at least once.
            guard let found = asked.answer else { return nil }
            let count = try await blocks(after: asked).seriesCount(request)
            if let count {
                guard count >= fewest, try await blocks.canCount(request, atLeast: fewest),
                    let all = try await storedGroups(request, by: labels, known, memory, check)
                else { return nil }
                groups = all
            } else {
                groups = found
            }
        } catch QueryError.unavailable, QueryError.storeAway, is StoreError {
            // Fall back to reading samples, because only that path can answer without the store or return a partial
            // result.
            return nil
        }
        try memory.charge(groups.reduce(0) { $0 + $1.labels.key.count + Self.groupSize })
        return groups
    }

    /// Counts the series of ingesters and blocks together; nil if their samples have to be read.
    private func storedGroups(
        _ request: SelectRequest,
        by labels: [String],
        _ known: [SeriesDeletion],
        _ parent: MemoryAccount,
        _ check: @escaping @Sendable () throws -> Void
    ) async throws -> [GroupCount]? {
        let memory = parent.part()
        defer { extendLifetime(memory) }
        let read = ReplicaRead(request, .newestSamples(by: labels))
        let asked = try await withReaders(of: request.tenant) { readers in
            try await allowing(nil).readAll(read, readers, memory)?.map { Optional($0) }
                ?? Asked(answer: nil, isWhole: true)
        }
        guard let answers = asked.answer else { return nil }
        let located = try await blocks(after: asked).locate(request)
        guard try await rules(request, known, located.map(\.record)).isEmpty else { return nil }
        var counts = MergedSeriesCounts()
        for piece in answers.joined().compactMap(\.newest) {
            let part = MergedSeriesCounts.Part(piece, in: request.range)
            try memory.charge(part.size)
            counts.add(part)
        }
        try await blocks.count(request, in: located, by: labels, into: &counts, memory, check)
        return counts.groups(on: blocks.workers)
    }

    private func recentGroups(
        _ request: SelectRequest,
        by labels: [String],
        _ readers: ReadSet,
        _ memory: MemoryAccount
    ) async throws -> Asked<[GroupCount]?> {
        if readers.members.count == 1, readers.missing.isEmpty,
            let groups = try await ask(
                readers,
                within: nil,
                { try await $1.groupCounts(request, by: labels) }
            )
            .answer.first.flatMap(\.self)
        {
            return Asked(answer: groups, isWhole: true)
        }
        let read = ReplicaRead(request, .newestSamples(by: labels))
        return try await readAll(read, readers, memory)?.map { answers in
            ReplicaCounts.groups(of: answers.map { $0.compactMap(\.newest) })
        } ?? Asked(answer: nil, isWhole: true)
    }

    /// Bytes of a group without its labels.
    private static let groupSize = 64
}

extension CountedGroups: SizedSource {
    var size: Int { seriesCount }
}
