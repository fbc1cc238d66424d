package import MetricsModel
package import PromQL

/// A selector of one of the metrics `engram:…`, which are not stored but computed for each query.
///
/// The selected series have samples only at the starts and ends of the query's windows. Each sample holds the events
/// since the previous start or end, so `increase` gives the exact count of a window.
package struct TrafficMetric: Sendable {
    private let measure: Measure
    private let matchers: [LabelMatcher]

    private static let maximumEdges = 50_000
    private static let maximumBounds = 512

    /// Returns nil if the matchers select stored series instead of one of these metrics.
    package init?(_ matchers: [LabelMatcher]) {
        guard
            let name = matchers.first(where: {
                $0.name == Labels.metricName && $0.operation == .equal
            })?.value,
            name.utf8.starts(with: Measure.prefix.utf8),
            let measure = Measure(rawValue: String(name.dropFirst(Measure.prefix.count)))
        else { return nil }
        (self.measure, self.matchers) = (measure, matchers)
    }

    /// Rejects uses of these metrics outside `rate` and `increase`, because their samples depend on
    /// the query's windows.
    package static func checkUses(in expression: Expression) throws {
        var unexplained = expression.selectors.count { TrafficMetric($0) != nil }
        _ = expression.contains { part in
            if case .call(let call) = part, [.rate, .increase].contains(call.function),
                case .matrixSelector(let node) = call.arguments[0],
                TrafficMetric(node.selector.matchers) != nil
            {
                unexplained -= 1
            }
            return false
        }
        guard unexplained > 0 else { return }
        throw TrafficError(
            "the metrics engram:… are counted for a window, so they need rate or increase, as in sum(rate(engram:requests[5m]))"
        )
    }

    /// Returns the series for the windows of a query, and warnings that say why their numbers may be wrong.
    package func series(
        for selector: PlannedSelector,
        from storage: any TrafficStorage
    ) async throws -> (series: [SeriesSamples], warnings: [String]) {
        guard !selector.range.isEmpty else { return ([], []) }
        guard
            let edges = selector.summaryUse?.times(
                from: selector.range.start &- 1,
                to: selector.range.end,
                limit: Self.maximumEdges
            )
        else {
            throw TrafficError(
                "\(measure.metricName) is counted for at most \(Self.maximumEdges / 2) windows; use a longer step"
            )
        }
        guard edges.count > 1 else { return ([], []) }
        let selection = try selection()
        let counts = try await TrafficCounter(storage: storage).count(
            selection,
            in: Slots(edges: edges)
        )
        let series = try await storage.compute { check in
            let bounds = try bounds(of: counts)
            return try counts.flows.sorted { $0.labels < $1.labels }.flatMap { flow in
                try check()
                return try self.series(of: flow, counts.slots, bounds, storage.memory)
            }
        }
        return (series, counts.doubts.sorted().map(\.string))
    }

    func selection() throws -> TrafficSelection {
        var kind = MetricKind.istio
        for matcher in matchers
        where !(Flow.labelNames + [Labels.metricName, "le", "__temporality__"]).contains(
            matcher.name
        ) {
            guard matcher.name == MetricKind.label else {
                throw TrafficError(
                    "\(measure.metricName) has no label \(matcher.name); it has "
                        + Flow.labelNames.sorted().joined(separator: ", ")
                )
            }
            guard matcher.operation == .equal, let named = MetricKind(id: matcher.value) else {
                throw TrafficError.unknownKind
            }
            kind = named
        }
        return TrafficSelection(
            kind: kind,
            measure: measure,
            matchers: matchers.filter { Flow.labelNames.contains($0.name) }
        )
    }

    /// The union of all flows' bucket bounds and the `le` values in the selector.
    ///
    /// Every flow gets the same bounds, so that their series can be summed.
    private func bounds(of counts: TrafficCounts) throws -> [(value: Double, text: String)] {
        guard measure.hasBuckets else { return [(.infinity, "")] }
        let wanted = matchers.filter { $0.name == "le" }
        var texts: [Double: String] = [.infinity: "+Inf"]
        for bucket in Set(counts.flows.lazy.flatMap(\.rows.keys)) {
            for bound in [bucket.lower, bucket.upper] where bound > 0 {
                texts[bound] = FloatText.api(bound)
            }
        }
        for text in wanted.flatMap({ $0.literals ?? [] }) {
            if let bound = Double(text), bound >= 0 { texts[bound] = text }
        }
        guard texts.count <= Self.maximumBounds else {
            throw TrafficError(
                "the histograms have more than \(Self.maximumBounds) different bounds; select fewer workloads"
            )
        }
        return texts.filter { _, text in wanted.allSatisfy { $0.matches(text) } }.sorted {
            $0.key < $1.key
        }.map { ($0.key, $0.value) }
    }

    private func series(
        of flow: FlowCounts,
        _ slots: Slots,
        _ bounds: [(value: Double, text: String)],
        _ memory: MemoryAccount
    ) throws -> [SeriesSamples] {
        let rows = flow.rows.sorted { $0.key < $1.key }
        let present = (0..<slots.count).filter { slot in
            flow.coverage.length(within: slots[slot]) > 0 || rows.contains { $0.value[slot] > 0 }
        }
        let labels = flow.labels.setting(Labels.metricName, to: measure.metricName).setting(
            "__temporality__",
            to: "delta"
        )
        try memory.charge((bounds.count + 1) * (8 * present.count + labels.key.count + 256))
        let times = present.map { slots[$0].upperBound }
        return bounds.map { bound in
            var values = [Double](repeating: 0, count: present.count)
            for (bucket, row) in rows {
                guard case let share = bucket.share(upTo: bound.value), share > 0 else { continue }
                for (index, slot) in present.enumerated() { values[index] += share * row[slot] }
            }
            return SeriesSamples(
                labels: labels.setting("le", to: bound.text),
                samples: SampleColumns(timestamps: times, values: values)
            )
        }
    }
}

extension TrafficError {
    package static let unknownKind = TrafficError(
        "kind must equal istio, recorded, federated, http, graph, or the name of a counter of spans that ends in calls_total"
    )
}
