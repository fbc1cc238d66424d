public import ClusterInterface
internal import HeadStorage
internal import MetricsModel

extension Ingester {
    /// The series that have samples in the range, with their labels in columnar form, read directly from the head.
    ///
    /// A series that is flushed during the call may be missing from the result. The querier still finds the series,
    /// because it reads the blocks after it has asked the ingesters.
    public func countedSeries(_ request: SelectRequest) async throws -> [CountedSeries] {
        guard let read = try await beginRead(request) else { return [] }
        let tally = try await read.run { head in
            (search: head.search(read.request.matchers, request.range), tally: SeriesTally())
        } slice: { head, state in
            guard head.isCurrent(state.search) else { return .outdated }
            head.count(&state.search, into: &state.tally, limit: head.labelSetsPerSlice)
            return state.search.isFinished ? .finished : .more
        } settle: {
            $0.tally.size
        }.tally
        let (chunkCount, range) = (tally.chunkCount, tally.range)
        var pieces = tally.finish().map { CountedSeries($0) }
        guard !pieces.isEmpty else { return [] }
        // The first piece carries the totals of the whole response.
        pieces[0].chunkCount = chunkCount
        pieces[0].range = range
        return pieces
    }
}
