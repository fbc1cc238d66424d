internal import MetricsModel
internal import PromQL

/// Counts events exactly from the samples of two selectors.
struct CounterIndicator: Sendable {
    let total: CounterSelector
    let part: CounterSelector
    /// The kind of events that ``part`` selects, either ``EventKind/good`` or ``EventKind/bad``.
    let partKind: EventKind
    /// The sorted names of the labels to group by; each combination of their values gets its own error budget.
    let grouping: [String]

    /// The extra matchers of ``part``, which select its series from among the series of ``total``.
    ///
    /// This is nil if the series of ``part`` cannot be selected in this way and so must be read separately.
    var partFilter: [LabelMatcher]? {
        func has(_ list: [LabelMatcher], _ one: LabelMatcher) -> Bool {
            list.contains {
                $0.operation == one.operation && $0.name.hasSameBytes(as: one.name)
                    && $0.value.hasSameBytes(as: one.value)
            }
        }
        guard total.bound == nil, part.bound == nil,
            total.matchers.allSatisfy({ has(part.matchers, $0) })
        else { return nil }
        let further = part.matchers.filter { !has(total.matchers, $0) }
        // `Instrument.labels` omits `le` and the replica labels, so a filter cannot test them.
        return further.contains { $0.name == "le" || Instrument.replicaLabels.contains($0.name) }
            ? nil : further
    }

    /// Whether ``part`` selects a bucket of a histogram.
    ///
    /// This includes a selector with a regular expression for `le`, although it has no ``CounterSelector/bound``.
    var hasBucket: Bool { part.bound != nil || part.matchers.contains { $0.name == "le" } }

    func count(in slots: Slots, from storage: any TrafficStorage) async throws -> TrafficCounts {
        var counts = TrafficCounts(slots, in: storage.memory)
        let check = BirthCheck(
            storage: storage,
            sources: [total.matchers] + (partFilter == nil ? [part.exactMatchers] : []),
            lookbackSources: [total.matchers],
            unscraped: EventCounting.unscraped
        )
        let sources = [total.matchers, part.matchers]
        await counts.noteRemovals(of: sources, in: storage)
        func count(
            _ slots: Slots,
            readsAll: Bool,
            _ memory: MemoryAccount
        ) async throws -> TrafficCounts {
            try await check.count(slots) { times, _ in
                try await self.count(times, readsAll: readsAll, storage, memory)
            }
        }
        try await counts.addInParts(slots.range, from: storage, sources: sources) { slots, memory in
            if case let quick = try await count(slots, readsAll: false, memory.part()),
                !quick.needsAllSamples
            {
                return quick
            }
            // Reading all samples needs more memory than reading block summaries, so split these days into smaller
            // parts.
            var counts = TrafficCounts(slots, in: memory)
            try await counts.addInParts(slots.range, from: storage) {
                try await count($0, readsAll: true, $1)
            }
            return counts
        }
        return counts
    }

    /// - Parameter readsAll: Whether to read all buckets, and raw samples instead of block summaries, which is slower.
    private func count(
        _ times: CountingTimes,
        readsAll: Bool,
        _ storage: any TrafficStorage,
        _ memory: MemoryAccount
    ) async throws -> TrafficCounts {
        let isLong = times.slots.range.length > TrafficCounter.shortRange
        let use = isLong && !readsAll ? times.summaryUse : nil
        func series(_ matchers: [LabelMatcher]) async throws -> any SeriesSource {
            try await storage.series(matchers, in: times.samples, use: use, memory: memory)
        }
        var all = try await series(total.exactMatchers)
        if total.bound != nil, all.count == 0 { all = try await series(total.matchers) }
        var some: any SeriesSource = SeriesList([])
        if partFilter == nil {
            some = try await series(readsAll ? part.matchers : part.exactMatchers)
        }
        // If the number of bucket series differs from the number of totals, some histograms may have no bucket exactly
        // at the bound. In that case, read all buckets to find the nearest ones.
        if part.bound != nil, !readsAll, some.count != all.count {
            some = try await series(part.matchers)
        }
        guard all.count + some.count > 0 else { return TrafficCounts(times.slots, in: memory) }
        return try await storage.compute { [all, some] check in
            var counting = EventCounting(self, times, in: memory)
            return try counting.run(total: all, part: some, check: check)
        }
    }
}

extension CounterIndicator {
    /// The parts of `sum by (…) (rate(selector[5m]))`.
    private struct Sum {
        let selector: CounterSelector
        let grouping: [String]

        init?(_ expression: Expression) throws {
            guard case .aggregation(let sum) = expression.bare, sum.operation == .sum,
                !sum.isWithout, !sum.grouping.contains("le"),
                case .call(let call) = sum.expression.bare,
                [.rate, .increase].contains(call.function),
                case .matrixSelector(let window) = call.arguments[0],
                window.range == Recording.interval,
                window.selector.isPlain, TrafficMetric(window.selector.matchers) == nil
            else { return nil }
            (selector, grouping) = (
                try CounterSelector(window.selector.matchers), sum.grouping.sorted()
            )
        }
    }

    /// Creates an indicator from queries that are plain sums of counters, and fails for other queries.
    ///
    /// `part` may also be the total minus such a sum.
    init?(total: Expression, part: Expression, isGood: Bool) throws {
        guard let all = try Sum(total) else { return nil }
        var (part, isGood) = (part, isGood)
        if case .binary(let difference) = part.bare, difference.operation == .subtract,
            let left = try Sum(difference.left),
            left.grouping == all.grouping, left.selector.text.hasSameBytes(as: all.selector.text)
        {
            (part, isGood) = (difference.right, !isGood)
        }
        guard let some = try Sum(part), some.grouping == all.grouping else { return nil }
        self.init(
            total: all.selector,
            part: some.selector,
            partKind: isGood ? .good : .bad,
            grouping: all.grouping
        )
    }
}
