internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Leaves out the series that have only deleted samples in the range of a label query.
///
/// A deletion's range ends at the time of its request, and most label queries extend beyond that time. So comparing the
/// ranges is not enough: each series has to be checked for samples in the time ranges that are not deleted.
extension Fetcher {
    /// The rules that say which series of the given blocks a label query has to omit, because they are deleted or
    /// expired.
    func listRules(
        _ request: SelectRequest,
        _ known: [SeriesDeletion],
        _ blocks: [BlockRecord]
    ) async throws -> DeletionRules {
        try await rules(request, known, blocks).hiding(listCutoffs(request))
    }

    /// The series in ingesters that have visible samples, sorted.
    ///
    /// If the request has a limit, the result includes at least the first `limit` of these series.
    func visibleRecentSeries(
        _ request: SelectRequest,
        _ rules: DeletionRules
    ) async throws -> Asked<[Labels]> {
        guard rules.concern(.memory) else { return try await recentSeries(request) }
        return try await firstRecentSeries(request) { found, part, isAll in
            let visible = try await undeleted(found, part, rules)
            return isAll || visible.count >= request.limit ?? 0 ? visible : nil
        }
    }

    /// Returns those of the ingesters' series that have visible samples.
    ///
    /// Call this method before the blocks are read, because it may ask the ingesters again. A sample that is flushed in
    /// the meantime is then still found in the blocks.
    ///
    /// - Parameter all: All series that the ingesters have returned for `request`, sorted.
    func undeleted(
        _ all: [Labels],
        _ request: SelectRequest,
        _ rules: DeletionRules
    ) async throws -> [Labels] {
        let memory = lists.part()
        defer { extendLifetime(memory) }
        var doubtful: [TimeRange: [Labels]] = [:]
        for labels in all {
            try Task.checkCancellation()
            let ranges = rules.visibleRanges(of: labels, in: .memory, within: request.range)
            if ranges.count > 1 { try memory.charge(16 * ranges.count) }
            for range in ranges { doubtful[range, default: []].append(labels) }
        }
        var kept = Set(doubtful.removeValue(forKey: request.range) ?? [])
        // Check the newest time range first: most series have a sample in it, and then need no further request.
        let newestFirst = doubtful.sorted {
            ($0.key.end, $0.key.start) > ($1.key.end, $1.key.start)
        }
        for (range, series) in newestFirst {
            try Task.checkCancellation()
            let open = series.filter { !kept.contains($0) }
            guard let last = open.last else { continue }
            var (part, fetcher) = (request, self)
            part.range = range
            part.matchers += try Self.commonMatchers(of: open)
            fetcher.lists = memory.part()
            let found = try await fetcher.firstRecentSeries(part) { found, _, isAll in
                guard isAll || found.last.map({ $0 >= last }) == true else { return nil }
                return open.filter(Set(found).contains)
            }
            kept.formUnion(found.answer)
        }
        return all.filter(kept.contains)
    }

    /// Asks the ingesters for the first matching series in sorted order, and repeats the request with a higher limit
    /// until `choose` returns a result.
    ///
    /// - Parameter choose: Returns nil if it needs more series; it must not return nil if `isAll` is true.
    private func firstRecentSeries(
        _ request: SelectRequest,
        choose: (_ found: [Labels], SelectRequest, _ isAll: Bool) async throws -> [Labels]?
    ) async throws -> Asked<[Labels]> {
        var part = request
        while true {
            let (asked, limit) = (try await recentSeries(part), part.limit ?? .max)
            // Each ingester has sent only its first `limit` series. So the union of their answers is complete only up
            // to its first `limit` series, and is truncated there.
            let found = Array(asked.answer.prefix(limit))
            if let chosen = try await choose(found, part, found.count < limit) {
                return asked.map { _ in chosen }
            }
            lists.release(asked.answer.reduce(0) { $0 + $1.sizeInList })
            part.limit = 4 * found.count
        }
    }

    /// Returns matchers for a few labels that all the given series share.
    ///
    /// A request that checks these series uses the matchers, so that it reads few other series.
    private static func commonMatchers(of series: [Labels]) throws -> [LabelMatcher] {
        try series[0].pairs.prefix(32)
            .map { try LabelMatcher(name: $0.name, operation: .equal, value: $0.value) }
            .filter { matcher in
                series.allSatisfy { $0.withValue(of: matcher.name) { matcher.matches($0) } }
            }
    }
}

extension BlockReader {
    /// The series of a block that have visible samples in a range.
    func undeleted(
        _ all: [BlockSeries],
        of block: LocatedBlock,
        in range: TimeRange,
        _ rules: DeletionRules,
        _ memory: MemoryAccount
    ) async throws -> [BlockSeries] {
        let place = DeletionRules.Place.block(seen: block.record.deletionsSeen)
        guard rules.concern(place, within: range) else {
            return try await series(all, of: block, inside: range, memory.part())
        }
        var builder = BlockSeriesLabels()
        var doubtful: [TimeRange: [BlockSeries]] = [:]
        var kept: Set<Fingerprint> = []
        for one in all {
            try Task.checkCancellation()
            for left in rules.visibleRanges(of: builder.labels(of: one), in: place, within: range) {
                doubtful[left, default: []].append(one)
            }
        }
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
