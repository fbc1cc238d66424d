internal import MetricsModel
internal import PromQL

/// The times at which a reporter's excess was ignored because it looked like retries or a difference in measurement.
///
/// If one of a caller's pods cannot be scraped, only the destination reports the traffic of that pod. Istio's series
/// are then the same as if the pod had been removed, and the other pods had retried requests or had measured fewer
/// bytes or shorter durations than the destination. Only the `up` series of the pod tells the two cases apart.
struct IgnoredExcess: Sendable {
    static let warning: ByteString =
        "Some pods could not be scraped while other proxies reported extra failures or traffic. This excess may be real, but it looks like retries or a difference in measurement, so the counts may be too low. The query up == 0 lists the pods."
    /// The warning for an ignored excess if `up` cannot be read.
    static let unchecked: ByteString =
        "Some proxies reported extra failures or traffic. This excess is not counted, because it looks like retries or a difference in measurement. It may come from a pod that could not be scraped, but the metric up could not be read to check this."

    /// For each group of pods, the times at which another reporter saw more than these pods reported, and the excess
    /// was ignored.
    private var times: [PodGroup: Coverage] = [:]
    /// The longest scrape interval of the compared reporters, in milliseconds.
    private var interval: Int64 = 0

    /// The times at which the excess of any caller was ignored.
    var allTimes: Coverage { times.values.reduce(into: Coverage()) { $0.add($1) } }

    /// Records that an excess was ignored at the times `ignored`.
    ///
    /// - Parameters:
    ///   - pods: The pods of the preferred reporters, which did not report the excess.
    ///   - interval: The longest scrape interval of the edge's reporters, in milliseconds.
    mutating func add(
        _ ignored: Coverage,
        for pods: [ReportingPod],
        interval: Int64,
        _ memory: MemoryAccount
    ) throws {
        guard !ignored.isEmpty else { return }
        self.interval = max(self.interval, interval)
        var groups: Set<PodGroup> = []
        for pod in pods {
            let group = PodGroup(of: pod)
            guard !groups.contains(group) else { continue }
            try memory.charge(group.size + 16 * ignored.spans.count)
            groups.insert(group)
            times[group, default: Coverage()].add(ignored)
        }
    }

    /// Returns the times at which an excess was ignored while the scrapes of one of the caller's pods kept failing.
    func timesWithFailedScrapes(in storage: any TrafficStorage) async throws -> Coverage {
        guard let start = times.values.compactMap(\.spans.first?.lowerBound).min(),
            let end = times.values.compactMap(\.spans.last?.upperBound).max()
        else { return Coverage() }
        // Read three more scrapes on each side, because most of an outage may lie before or after the ignored excess.
        let margin = 3 * max(interval, Slots.minute)
        let span = start - margin...end + margin
        let groups = Array(times.keys)
        let selector =
            try LabelMatcher.selector(including: groups.map(\.labels))
            + LabelMatcher.selector(of: "pod", prefixes: groups.map(\.prefix))
        // Summaries are cheap to read and show each scrape failure that follows a success, but not when the failures
        // end. So all samples are read only for the pods that the summaries cannot rule out.
        let use = CountingTimes.summaryUse(edges: [span.lowerBound, start, end, span.upperBound])
        let suspects = try await search(selector, in: span, use: use, storage).targets
        guard !suspects.isEmpty else { return Coverage() }
        let pods = try LabelMatcher.selector(including: Array(suspects))
        return try await search(pods, in: span, use: nil, storage).times
    }

    /// Returns the selected targets whose scrapes kept failing while an excess was ignored, and the times at which this
    /// happened.
    private func search(
        _ selector: [LabelMatcher],
        in span: ClosedRange<Int64>,
        use: SummaryUse?,
        _ storage: any TrafficStorage
    ) async throws -> (targets: Set<Labels>, times: Coverage) {
        let (range, memory) = (TimeRange(after: span), storage.memory.part())
        let source = try await storage.series(
            [.metric("up")] + selector,
            in: range,
            use: use,
            memory: memory
        )
        return try await storage.compute { check in
            var (targets, found) = (Set<Labels>(), Coverage())
            var reading = CounterReading(in: memory)
            for instrument in try Instrument.all(in: source, memory, check: check) {
                try check()
                try reading.readTotal(of: instrument, within: range)
                let outages = Self.outages(in: reading)
                guard !outages.isEmpty else { continue }
                for ignored in PodGroup.all(including: instrument.target).compactMap({ times[$0] })
                {
                    for part in outages.flatMap(ignored.parts(within:)) {
                        targets.insert(instrument.target)
                        found.add(part)
                    }
                }
            }
            return (targets, found)
        }
    }

    /// The spans in which an `up` series stays at 0.
    ///
    /// Short spans are left out, because `up` is also briefly 0 when a pod starts or ends. A span includes the samples
    /// that a summary has omitted after a 0, because these may be 0 too.
    private static func outages(in reading: CounterReading) -> [ClosedRange<Int64>] {
        var spans = Coverage()
        let points = reading.points
        for index in points.indices.dropFirst() {
            let (before, after) = (points[index - 1], points[index])
            let isContinued = after.value == 0 && !after.followsMarker && !reading.beginsRun(index)
            if before.value == 0, isContinued || after.followsOmitted {
                spans.add(before.time...after.time)
            }
        }
        // A summary may keep no two consecutive samples, and the scrape interval is then unknown.
        let usual = CountingTimes.usualDelay(interval: reading.interval ?? 0)
        return spans.spans.filter { $0.length >= usual }
    }
}
