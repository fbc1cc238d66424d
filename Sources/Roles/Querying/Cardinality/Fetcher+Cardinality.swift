internal import ClusterInterface
internal import MetricsModel
internal import PromQL

extension Fetcher {
    /// Passes on the series of ingesters and blocks that have samples in the range.
    ///
    /// A series comes once from each ingester and block that has it.
    ///
    /// - Parameter memory: Accounts for the ingesters' answers while they are in memory.
    func countedSeries(
        _ request: SelectRequest,
        memory: MemoryAccount,
        check: @escaping @Sendable () throws -> Void,
        _ body: (CountedSeries) throws -> Void
    ) async throws {
        let recent = try await askIngesters(of: request.tenant) {
            try await $0.countedSeries(request)
        }
        let size = recent.joined().reduce(0) { $0 + $1.columns.size }
        try memory.charge(size)
        for piece in recent.joined() {
            try check()
            try body(piece)
        }
        memory.release(size)
        try await blocks.countedSeries(request, check: check, body)
    }
}

extension LabelColumns {
    /// Approximate bytes in memory.
    fileprivate var size: Int {
        strings.count + stringEnds.count * 4 + seriesCount * 20 + labelNumbers.count * 4
    }
}
