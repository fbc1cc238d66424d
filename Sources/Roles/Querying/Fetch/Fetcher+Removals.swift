package import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Traffic

extension Fetcher {
    /// Adds the time ranges in which deletions or the retention may have removed samples of a request.
    func addRemovals(of request: SelectRequest, to removals: inout Removals) async throws {
        let (tenant, range) = (request.tenant, request.range)
        let times =
            retention.cutoffs(of: tenant, matching: request.matchers, from: range.start)?.times
            ?? []
        let oldest = retention.oldestTime(of: tenant) ?? .min
        removals.cutoffs += times + [oldest]
        removals.keptFrom = max(times.min() ?? .min, oldest)
        var found = try await deletions(request)
        if !found.isEmpty, let deletions {
            found = try await QueryError.translating {
                try await deletions.deletions(of: tenant, overlapping: range)
            }
        }
        for deletion in found
        where (deletion.phase != .done || deletion.removedSamples > 0)
            && deletion.mayConcern(request.matchers)
        {
            let end = max(
                deletion.range.start,
                min(deletion.range.end, deletion.finishedAt ?? .max)
            )
            removals.deletions.append(
                DeletedSamples(
                    deletion.parsedSelectors,
                    in: TimeRange(start: deletion.range.start, end: end)
                )
            )
        }
    }
}

extension SeriesDeletion {
    /// Returns false only if the selector's equality matchers rule out all series of the deletion.
    package func mayConcern(_ selector: [LabelMatcher]) -> Bool {
        let fixed = selector.filter { $0.operation == .equal }
        return parsedSelectors.contains { own in
            !own.contains { matcher in
                fixed.contains {
                    $0.name.hasSameBytes(as: matcher.name) && !matcher.matches($0.value)
                }
            }
        }
    }

    /// The matchers of each selector; a list without matchers stands for all series.
    fileprivate var parsedSelectors: [[LabelMatcher]] {
        selectors.isEmpty ? [[]] : selectors.map { (try? Parser.parseSelector($0).matchers) ?? [] }
    }
}
