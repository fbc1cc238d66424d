internal import MetricsModel
internal import PromQL

extension QueryIndicator {
    /// Returns the times in `slots` during which an input series of the queries has stalled.
    ///
    /// A series has stalled if it stops without a staleness marker while its target is still running. ``StalledSeries``
    /// finds only counters that were still increasing. A query, however, may count every sample as an event, even if
    /// the value stays the same. Each series is therefore passed to ``StalledSeries`` as a counter that grows by one
    /// with each sample.
    func timesOfStalledSeries(
        in slots: Slots,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> [ClosedRange<Int64>] {
        var times = CountingTimes(slots, now: storage.now)
        var read: [any SeriesSource] = []
        for matchers in Set(inputs.filter { !$0.isCounted }.flatMap(\.sources)) {
            read.append(
                try await storage.series(
                    matchers,
                    in: times.samples,
                    use: times.summaryUse,
                    memory: memory
                )
            )
        }
        let series = try await storage.compute { [read, times] check in
            try read.flatMap { try Self.series(in: $0, times, memory, check: check) }
        }
        func search() async throws -> (spans: [ClosedRange<Int64>], silentTargets: Set<Labels>) {
            try await storage.compute { [times] check in
                var births = Births()
                for (target, life) in series { births.add(life, of: target) }
                var stalled = StalledSeries(births, times, in: memory)
                let spans = try series.compactMap { target, life in
                    try check()
                    return try stalled.missingTimes(of: life, on: target)
                }
                return (spans, stalled.silentTargets)
            }
        }
        let first = try await search()
        times.scrapes = try await storage.scrapes(
            of: first.silentTargets,
            in: times.samples,
            memory: memory
        )
        return times.scrapes.isEmpty ? first.spans : try await search().spans
    }

    /// Returns the target and the ``Lifetime`` of each series in `source`.
    ///
    /// Series of deltas are omitted, because they pause while they have no events.
    private static func series(
        in source: any SeriesSource,
        _ times: CountingTimes,
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws -> [(target: Labels, life: Lifetime)] {
        var reading = CounterReading(in: memory)
        return try Instrument.all(in: source, memory, check: check).filter { !$0.isOfDeltas }
            .flatMap { instrument in
                try instrument.parts.compactMap { part in
                    try check()
                    try memory.charge(2 * MemoryLayout<Lifetime>.stride)
                    try reading.read(part.replicas, of: source, within: times.samples)
                    reading.numberSamples()
                    return try Lifetime(reading, in: memory).map { (instrument.target, $0) }
                }
            }
    }
}
