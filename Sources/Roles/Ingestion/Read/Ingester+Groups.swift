public import ClusterInterface
internal import HeadStorage
internal import MetricsModel

extension Ingester {
    public func groupCounts(
        _ request: SelectRequest,
        by labels: [String]
    ) async throws -> [GroupCount]? {
        guard labels.count <= SeriesGroup.maximumLabelCount else { return nil }
        guard let read = try await beginRead(request) else { return [] }
        while true {
            let (names, generation) = read.state.withReadLock {
                ($0.head.nameNumbers(labels), $0.head.labelGeneration)
            }
            let slices = try await read.collect { head, search, limit in
                [head.groups(&search, limit: limit, by: names)]
            } size: {
                ($0?.count ?? 0) * MemoryLayout<SeriesGroup>.stride
            }
            guard slices.allSatisfy({ $0 != nil }) else { return nil }
            let groups = Self.merged(slices.lazy.compactMap(\.self).joined())
            let counts = try await Self.counts(of: groups, names, generation, in: read)
            if read.state.withReadLock({ $0.head.labelGeneration }) == generation { return counts }
        }
    }

    /// Copies the labels and series counts of the groups; stops early if the head has renumbered its labels.
    private static func counts(
        of groups: [SeriesGroup],
        _ names: [UInt32?],
        _ generation: UInt64,
        in read: HeadRead
    ) async throws -> [GroupCount] {
        try await read.run { _ in
            (counts: [GroupCount](), size: 0)
        } slice: { head, copied in
            guard head.labelGeneration == generation else { return .finished }
            for group in groups[copied.counts.count...].prefix(head.labelSetsPerSlice) {
                let labels = head.labels(of: group, names)
                copied.counts.append(GroupCount(labels: labels, count: group.count))
                copied.size += labels.key.count + 64
            }
            return copied.counts.count < groups.count ? .more : .finished
        } settle: {
            $0.size
        }.counts
    }

    /// Merges groups with equal label values, and sorts the result by the smallest fingerprint in each group.
    ///
    /// An aggregation over the individual series would produce the groups in the same order.
    private static func merged(_ parts: some Sequence<SeriesGroup>) -> [SeriesGroup] {
        var groups: [SeriesGroup] = []
        var indexes: [SeriesGroup.Values: Int] = [:]
        for part in parts {
            if let index = indexes[part.values] {
                groups[index].add(part)
            } else {
                indexes[part.values] = groups.count
                groups.append(part)
            }
        }
        return groups.sorted { $0.first < $1.first }
    }
}
