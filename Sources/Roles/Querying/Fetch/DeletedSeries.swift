internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Leaves out the series that have only deleted samples in the range of a label query.
///
/// A deletion ends at the time of its request, and most label queries reach beyond that. So the ranges alone do not
/// decide: the series has to be looked for in the times that the deletions leave.
extension Fetcher {
    /// Most time ranges that ingesters are asked about; series that need further ones are returned unchecked.
    private static let maximumCheckedRanges = 16

    /// - Parameter found: What each ingester has answered; call this before the blocks are read.
    /// - Returns: Sorted lists.
    func undeleted(
        _ found: [[Labels]],
        _ request: SelectRequest,
        _ rules: DeletionRules
    ) async throws -> [[Labels]] {
        let all = SortedUnion.labels(found)
        var kept: Set<Labels> = []
        var doubtful: [TimeRange: [Labels]] = [:]
        for labels in all {
            try Task.checkCancellation()
            for range in rules.visibleRanges(of: labels, in: .memory, within: request.range) {
                doubtful[range, default: []].append(labels)
            }
        }
        kept.formUnion(doubtful.removeValue(forKey: request.range) ?? [])
        let newestFirst = doubtful.sorted {
            ($0.key.end, $0.key.start) > ($1.key.end, $1.key.start)
        }
        for (range, series) in newestFirst.prefix(Self.maximumCheckedRanges) {
            let part = SelectRequest(
                tenant: request.tenant,
                matchers: request.matchers,
                range: range
            )
            let answers = try await askIngesters(of: request.tenant, within: range) {
                try await $0.series(part)
            }
            kept.formUnion(Set(answers.joined()).intersection(series))
        }
        kept.formUnion(newestFirst.dropFirst(Self.maximumCheckedRanges).flatMap(\.value))
        return [all.filter(kept.contains)]
    }
}

extension BlockReader {
    /// Those of a block's series that no deletion concerns in a range, or that have other samples in it.
    func undeleted(
        _ all: [BlockSeries],
        of block: LocatedBlock,
        in range: TimeRange,
        _ rules: DeletionRules,
        _ memory: MemoryAccount
    ) async throws -> [BlockSeries] {
        let place = DeletionRules.Place.block(seen: block.record.deletionsSeen)
        guard rules.concern(place, within: range) else { return all }
        var builder = BlockSeriesLabels()
        var doubtful: [TimeRange: [BlockSeries]] = [:]
        for one in all {
            try Task.checkCancellation()
            for left in rules.visibleRanges(of: builder.labels(of: one), in: place, within: range) {
                doubtful[left, default: []].append(one)
            }
        }
        var kept = Set((doubtful.removeValue(forKey: range) ?? []).map(\.fingerprint))
        for (left, candidates) in doubtful.sorted(by: {
            ($0.key.start, $0.key.end) < ($1.key.start, $1.key.end)
        }) {
            let found = try await series(candidates, of: block, inside: left, memory.part())
            kept.formUnion(found.map(\.fingerprint))
        }
        return all.filter { kept.contains($0.fingerprint) }
    }
}

extension DeletionRules {
    /// The parts of a range in which the samples of a series are not hidden.
    fileprivate func visibleRanges(
        of labels: Labels,
        in place: Place,
        within range: TimeRange
    ) -> [TimeRange] {
        var parts: [TimeRange] = []
        var start = range.start
        for hidden in hidden(of: labels, in: place) where hidden.overlaps(range) {
            if start < hidden.start { parts.append(TimeRange(start: start, end: hidden.start)) }
            start = hidden.end
        }
        if start < range.end { parts.append(TimeRange(start: start, end: range.end)) }
        return parts
    }
}
