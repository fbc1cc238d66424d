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
            let slices = try await read.collect {
                head,
                search,
                limit in [head.groups(&search, limit: limit, by: names)]
            }
            guard slices.allSatisfy({ $0 != nil }) else { return nil }
            let groups = Self.merged(slices.lazy.compactMap(\.self).joined())
            let counts = read.state.withReadLock { state -> [GroupCount]? in
                // Otherwise the labels have other numbers now.
                guard state.head.labelGeneration == generation else { return nil }
                return groups.map {
                    GroupCount(labels: state.head.labels(of: $0, names), count: $0.count)
                }
            }
            if let counts { return counts }
        }
    }

    /// Each group once, in the order of their first fingerprints, as an aggregation of the series has them.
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
