internal import MetricsModel
internal import PromQL

/// Says why the budgets of an indicator may be wrong.
struct BudgetWarnings {
    private let counts: EventCounts
    /// The warnings that concern all budgets.
    private var common: [String]
    /// The indicator if it consists of queries, otherwise nil.
    ///
    /// For such an indicator, times without a query result count as not covered.
    private var queries: QueryIndicator?

    private static let maximumCheckedSelectors = 32

    init(_ counts: EventCounts, of indicator: Indicator, _ storage: any TrafficStorage) async throws
    {
        (self.counts, common) = (
            counts, counts.doubts.subtracting([SampleGaps.warning]).sorted().map(\.string)
        )
        if case .queries(let own) = indicator.source { queries = own }
        let span = counts.slots.range
        let totals = counts.budgets.keys.map { counts.events(of: $0, in: span) }
        if counts.budgets.values.allSatisfy(\.coverage.isEmpty) {
            let lacksTotal = counts.doubts.contains(BucketPairing.missingTotal)
            if !lacksTotal { common.append(Self.missing(indicator)) }
        } else if totals.allSatisfy({ $0.bad == 0 }),
            case .counters(let counters) = indicator.source,
            counters.partKind == .bad || counters.partFilter != nil
        {
            common += try await Self.misspellings(in: counters, span, storage)
        } else if totals.allSatisfy({ $0.bad == 0 }), let queries {
            common += try await Self.emptySelectors(of: queries, lacking: "bad", span, storage)
        } else if totals.allSatisfy({ $0.bad >= $0.all }), let queries {
            common += try await Self.emptySelectors(of: queries, lacking: "good", span, storage)
        }
        if case .counters(let counters) = indicator.source, !counts.budgets.isEmpty,
            let name = counters.grouping.first(where: { name in
                !Instrument.replicaLabels.contains(name)
                    && counts.budgets.keys.allSatisfy { $0.value(of: name) == nil }
            })
        {
            common.append(
                "The events are grouped by the label \(name.prefix(300)), but no series has it."
            )
        }
    }

    func texts(of budget: Labels) -> [String] {
        let span = counts.slots.range
        let (events, covered) = (
            counts.events(of: budget, in: span),
            counts.budgets[budget]?.coverage.length(within: span) ?? 0
        )
        var texts: [String] = []
        if covered > 0, span.length - covered > CounterReading.longestPause {
            let share = TrafficText.share(Double(covered) / Double(span.length))
            texts.append(
                "Samples \(queries == nil ? "" : "with a query result ")cover only \(share) of the period."
            )
        }
        if let text = missingIntervals(beside: events) { texts.append(text) }
        let countsAbsence =
            queries?.part.countsAbsence == true && events.bad > 0
        if counts.budgets[budget]?.countsGaps == true || countsAbsence {
            texts.append(SampleGaps.warning.string)
        }
        if budget == .empty, counts.budgets.count > 1, queries?.hasDefault == true {
            texts.append(
                "This budget may consist only of a default value, which lacks the labels of the other results. Aggregate the results into one series before adding the default."
            )
        }
        // Allow a difference of 0.1 %. Counters that are scraped at different times do not cover exactly the same
        // events at the start and the end of the period.
        if events.bad > 1.001 * events.all || events.bad < -0.001 * events.all {
            texts.append(
                "There are more \(events.bad > 0 ? "bad" : "good") events than events in total, so the two do not fit together."
            )
        } else if let excess = excessOfGoodEvents(in: budget) {
            texts.append(
                "At times there are more good events than events in total. This excess of \(TrafficText.number(excess, digits: 5)) may hide as many bad events of other times."
            )
        }
        return texts + common
    }

    /// The amount by which good events exceed total events, summed over the slots with a clear excess.
    ///
    /// The result is nil if there is no such slot. The excess causes only a warning, not a correction. The two counters
    /// may simply have been scraped at different times, so that the total has the same events in another slot.
    private func excessOfGoodEvents(in budget: Labels) -> Double? {
        let excess = (0..<counts.slots.count).reduce(0.0) { sum, slot in
            let events = counts.events(of: budget, in: counts.slots[slot])
            return -events.bad > max(1, 0.001 * events.all) ? sum - events.bad : sum
        }
        return excess > 0 ? excess : nil
    }

    /// Returns a warning that says in how many five-minute intervals an error ratio has no result.
    ///
    /// Returns nil if the ratio has a result in all intervals, or in none.
    private func missingIntervals(beside events: Events) -> String? {
        guard let queries, queries.total == nil, events.all > 0 else { return nil }
        let intervals = Double(counts.slots.range.length) / Double(Recording.interval)
        // Each interval with a result counts as one event, so `events.all` is the number of such intervals.
        let missing = intervals - events.all
        guard missing > 0.99 else { return nil }
        return
            "The ratio has no result in \(Int(missing.rounded())) of \(Int(intervals.rounded())) five-minute intervals, and these do not count. If one of its series exists only in good or only in bad times, give it a default with the same labels, such as \"or 0 * max(up)\"."
    }

    private static func missing(_ indicator: Indicator) -> String {
        let selector =
            indicator.selectors.first?.filter { $0.name != "le" }.selectorText ?? "the query"
        if case .queries = indicator.source {
            return
                "The period has no samples of \(selector.prefix(300)), or the query gives no result for them."
        }
        if case .workload(let workload) = indicator.source, !workload.party.namespace.isEmpty {
            return
                "The period has no samples of \(selector.prefix(300)) in the namespace \(workload.party.namespace.prefix(300))."
        }
        let text = "The period has no samples of \(selector.prefix(300))."
        guard case .counters(let counters) = indicator.source, counters.total.bound != nil,
            !selector.contains("_bucket")
        else { return text }
        return text + " The name of a classic histogram ends in _bucket."
    }

    /// Returns a warning if one selector of the queries has no samples, although other selectors have samples.
    ///
    /// - Parameter kind: `good` if the period has no good events, or `bad` if it has no bad events.
    private static func emptySelectors(
        of queries: QueryIndicator,
        lacking kind: String,
        _ span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [String] {
        var seen: Set<[[LabelMatcher]]> = []
        let all = queries.inputs.filter { !$0.isFilter && seen.insert($0.sources).inserted }
        let inputs = all.prefix(maximumCheckedSelectors)
        guard try await storage.hasSamples(inputs.flatMap(\.sources), in: span) else { return [] }
        for input in inputs where try await !storage.hasSamples(input.sources, in: span) {
            return input.sources.prefix(1).map { noSamples(of: $0, lacking: kind) }
        }
        guard all.count > inputs.count else { return [] }
        return [
            "No event is \(kind), and only the first \(inputs.count) selectors were checked for samples."
        ]
    }

    private static func noSamples(of selector: [LabelMatcher], lacking kind: String) -> String {
        "No event is \(kind), and the period has no samples of \(selector.selectorText.prefix(300)); check its spelling."
    }

    /// Returns a warning if the selector of bad or good events names a metric, label or job that does not exist.
    ///
    /// A series of bad events may not exist until the first bad event occurs. But its metric name and its label names
    /// usually exist in other series, so a missing name suggests a misspelling.
    private static func misspellings(
        in counters: CounterIndicator,
        _ span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [String] {
        if counters.partKind == .good, counters.partFilter?.isEmpty == true {
            return ["No event can be bad, because good selects the same series as total."]
        }
        let metric = counters.part.matchers.filter { $0.name == Labels.metricName }
        guard try await storage.hasSamples([counters.total.matchers], in: span) else { return [] }
        let matchers =
            counters.partKind == .good
            ? (counters.partFilter ?? []).filter { $0.matchesEmpty && !$0.value.isEmpty }
            : (metric + (counters.partFilter ?? counters.part.matchers)).filter { !$0.matchesEmpty }
        let (literal, pattern) = counters.partKind == .good ? ("!=", "!~") : ("=", "=~")
        for matcher in matchers {
            let isLiteral = matcher.operation == .equal || matcher.operation == .notEqual
            if isLiteral, matcher.value.contains(/\.[.*+]|[|\[\\]/) {
                return [
                    "No event is bad. If the value of \(matcher.name.prefix(300)) is a regular expression, write \(pattern) instead of \(literal)."
                ]
            }
            let values = try await storage.values(
                of: matcher.name,
                matching: metric,
                in: TimeRange(after: span)
            )
            func isClass(_ value: String) -> Bool {
                value.lowercased().wholeMatch(of: /[1-5]xx/) != nil
            }
            if isClass(matcher.value), !values.isEmpty, !values.contains(where: isClass) {
                return [
                    "No event is bad. The label \(matcher.name.prefix(300)) has no classes such as \(matcher.value); write \(pattern)\"\(matcher.value.prefix(1))..\" instead."
                ]
            }
            if matcher.name == "job", matcher.operation == .equal,
                !values.contains(where: { $0.hasSameBytes(as: matcher.value) })
            {
                return [noSamples(of: counters.part.matchers, lacking: "bad")]
            }
            guard values.isEmpty else { continue }
            let name =
                matcher.name == Labels.metricName
                ? "the name \(matcher.value)" : "the label \(matcher.name)"
            return [
                "No event is bad because no series has \(name.prefix(300)); check its spelling."
            ]
        }
        let disagrees = counters.part.matchers.contains { own in
            own.operation == .equal && own.name != Labels.metricName
                && counters.total.matchers.contains {
                    $0.name.hasSameBytes(as: own.name) && $0.operation == .equal
                        && !$0.value.hasSameBytes(as: own.value)
                }
        }
        guard disagrees, try await !storage.hasSamples([counters.part.matchers], in: span) else {
            return []
        }
        return [noSamples(of: counters.part.matchers, lacking: "bad")]
    }
}
