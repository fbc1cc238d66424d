internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Counts the series that match by some labels; nil if blocks or several ingesters may have some of them.
    func groupCounts(
        _ request: SelectRequest,
        by labels: [String],
        memory: MemoryAccount
    ) async throws -> [GroupCount]? {
        let readers = directory.readers(of: request.tenant)
        guard readers.members.count == 1, readers.missing.isEmpty, !request.range.isEmpty else {
            return nil
        }
        let groups: [GroupCount]
        do {
            try await refresh()
            guard try await deletions(request).allSatisfy({ $0.phase == .done }),
                let found = try await readers.members[0].client
                    .groupCounts(request, by: labels),
                // After the ingester, so that a sample that is flushed meanwhile is found at least once.
                try await !blocks.mayHaveSamples(request)
            else { return nil }
            groups = found
        } catch {
            // It fails again in the usual way, which knows what to do about it.
            return nil
        }
        try memory.charge(groups.reduce(0) { $0 + $1.labels.key.count + Self.groupSize })
        return groups
    }

    /// Bytes of a group without its labels.
    private static let groupSize = 64
}

extension CountedGroups: SizedSource {
    var size: Int { seriesCount }
}
