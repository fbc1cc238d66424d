internal import MetricsModel
internal import PromQL

/// Says why the budgets of an indicator may be wrong.
struct BudgetWarnings {
    private let counts: EventCounts
    /// The warnings that concern all budgets.
    private var common: [String]
    /// The indicator if it consists of queries, whose coverage also lacks the times without a result.
    private var queries: QueryIndicator?

    init(_ counts: EventCounts, of indicator: Indicator, _ storage: any TrafficStorage) async throws
    {
        (self.counts, common) = (
            counts, counts.doubts.subtracting([SampleGaps.warning]).sorted().map(\.string)
        )
        if case .queries(let own) = indicator.source { queries = own }
        let span = counts.slots.range
        let totals = counts.budgets.keys.map { counts.events(of: $0, in: span) }
        if counts.budgets.values.allSatisfy(\.coverage.isEmpty) {
            common.append(Self.missing(indicator))
        } else if totals.allSatisfy({ $0.bad == 0 }),
            case .counters(let counters) = indicator.source, counters.partKind == .bad
        {
            common += try await Self.misspellings(in: counters, span, storage)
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
        // Counters that are scraped at different times differ a little at the ends of the period.
        if events.bad > 1.001 * events.all || events.bad < -0.001 * events.all {
            texts.append(
                "There are more \(events.bad > 0 ? "bad" : "good") events than events in total, so the two do not fit together."
            )
        }
        return texts + common
    }

    /// Says in how many intervals a ratio has no result; nil if it has a result in all of them, or in none.
    private func missingIntervals(beside events: Events) -> String? {
        guard let queries, queries.total == nil, events.all > 0 else { return nil }
        let intervals = Double(counts.slots.range.length) / Double(Recording.interval)
        // Each interval with a result is one event.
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
        let text = "The period has no samples of \(selector.prefix(300))."
        guard case .counters(let counters) = indicator.source, counters.total.bound != nil,
            !selector.contains("_bucket")
        else { return text }
        return text + " The name of a classic histogram ends in _bucket."
    }

    /// Returns a warning if the selector of bad events names a metric or label that does not exist.
    ///
    /// The series of bad events may not exist before the first bad event, but its metric and label names usually do.
    private static func misspellings(
        in counters: CounterIndicator,
        _ span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> [String] {
        let metric = counters.part.matchers.filter { $0.name == Labels.metricName }
        guard try await storage.hasSamples([counters.total.matchers], in: span) else { return [] }
        for matcher in metric + (counters.partFilter ?? counters.part.matchers)
        where !matcher.matchesEmpty {
            if matcher.operation == .equal, matcher.value.contains(/\.[.*+]|[|\[\\]/) {
                return [
                    "No event is bad. If the value of \(matcher.name.prefix(300)) is a regular expression, write =~ instead of =."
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
                    "No event is bad. The label \(matcher.name.prefix(300)) has no classes such as \(matcher.value); write =~\"\(matcher.value.prefix(1))..\" instead."
                ]
            }
            guard values.isEmpty else { continue }
            let name =
                matcher.name == Labels.metricName
                ? "the name \(matcher.value)" : "the label \(matcher.name)"
            return [
                "No event is bad because no series has \(name.prefix(300)); check its spelling."
            ]
        }
        return []
    }
}
