internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Counts the series that match by some labels; nil if their samples have to be read for that.
    func groupCounts(
        _ request: SelectRequest,
        by labels: [String],
        memory: MemoryAccount
    ) async throws -> [GroupCount]? {
        guard !request.range.isEmpty else { return nil }
        let groups: [GroupCount]
        do {
            try await refresh()
            guard try await deletions(request).allSatisfy({ $0.phase == .done }) else { return nil }
            let asked = try await withReaders(of: request.tenant) {
                try await allowing(nil).recentGroups(request, by: labels, $0, memory)
            }
            // After the ingesters, so that a sample that is flushed meanwhile is found at least once.
            guard let found = asked.answer, try await !blocks(after: asked).mayHaveSamples(request)
            else { return nil }
            groups = found
        } catch {
            // It fails again in the usual way, which knows what to do about it.
            return nil
        }
        try memory.charge(groups.reduce(0) { $0 + $1.labels.key.count + Self.groupSize })
        return groups
    }

    private func recentGroups(
        _ request: SelectRequest,
        by labels: [String],
        _ readers: ReadSet,
        _ memory: MemoryAccount
    ) async throws -> Asked<[GroupCount]?> {
        if readers.members.count == 1, readers.missing.isEmpty,
            let groups = try await readers.members[0].client.groupCounts(request, by: labels)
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
