package import JSONCoding
internal import MetricsModel
internal import PromQL

/// The budgets of some objectives, the most endangered first; `docs/guides/objectives.md` has the form.
package struct ObjectiveReport: Sendable {
    /// Later events are not counted; milliseconds since the Unix epoch.
    package let time: Int64
    /// A month of ``MonthCalendar`` that takes the place of each objective's period.
    package var month: Int64?
    /// The labels of the budget that gets its history, as a selector; the empty text for the worst one, and nil for none.
    package var detailed: String?

    package init(at time: Int64) { self.time = time }

    /// An objective that cannot be counted gets a row with the error.
    package func rows(
        of objectives: [(namespace: String, objective: Objective)],
        from storage: any TrafficStorage
    ) async throws -> JSON {
        var rows: [JSON] = []
        for (namespace, objective) in objectives {
            let span = month.map(objective.calendar.span) ?? objective.span(at: time)
            let head = describe(objective, in: namespace).appending(period(span, of: objective))
            do {
                let budgets = try await budgets(of: objective, in: span, from: storage)
                try storage.memory.charge(
                    budgets.count * (4096 + 2 * objective.description.utf8.count)
                )
                rows += budgets.map(head.appending)
            } catch {
                // The whole request fails if its time is over.
                try await storage.compute { try $0() }
                rows.append(head.appending(["error": "\(error)"]))
            }
        }
        func rank(_ row: JSON) -> Double {
            row["error"] != nil ? -.infinity : row["left"]?.number ?? .infinity
        }
        return .array(rows.sorted { rank($0) < rank($1) })
    }

    private func describe(_ objective: Objective, in namespace: String) -> JSON {
        let json: JSON = [
            "namespace": namespace, "name": objective.name, "description": objective.description,
            "target": JSON.number(objective.target),
            "period": objective.period.map { DurationText.text(milliseconds: $0) } ?? "month",
            "time_zone": objective.calendar.zone,
            "indicator": objective.indicator.recording.id,
        ]
        guard case .workload(let workload) = objective.indicator.source else { return json }
        return json.appending([
            "workload": workload.party.json, "kind": workload.kind.id,
            "latency": workload.latency.map(JSON.number),
        ])
    }

    func isMonthly(_ objective: Objective) -> Bool { month != nil || objective.period == nil }

    func period(_ span: ClosedRange<Int64>, of objective: Objective) -> JSON {
        [
            "start": JSON(time: span.lowerBound), "end": JSON(time: span.upperBound),
            "month": isMonthly(objective)
                ? MonthCalendar.name(of: objective.calendar.month(at: span.upperBound)) : nil,
        ]
    }

    private func budgets(
        of objective: Objective,
        in whole: ClosedRange<Int64>,
        from storage: any TrafficStorage
    ) async throws -> [JSON] {
        guard whole.lowerBound < time else { throw TrafficError("the month has not begun") }
        let span = whole.lowerBound...min(whole.upperBound, time)
        let lastHour = (span.upperBound - Slots.hour...span.upperBound).clamped(to: span)
        let edges =
            detailed == nil
            ? [span.lowerBound, span.upperBound] : BudgetHistory.slots(of: span).edges
        let counts = try await objective.indicator.count(
            in: Slots(edges: Set(edges + [lastHour.lowerBound]).sorted()),
            from: storage
        )
        let budgets = counts.budgets.isEmpty ? [.empty] : counts.budgets.keys.sorted()
        var rows = budgets.map { budget -> JSON in
            let names: JSON = [
                "budget": budget == .empty ? "" : budget.description,
                "labels": JSON(members: budget.pairs.map { ($0.name, $0.value) }),
                "burn_rate": JSON(objective.burnRate(of: counts.events(of: budget, in: lastHour))),
                "warnings": warnings(of: budget, counts, objective),
            ]
            return names.appending(counts.json(of: budget, in: span, objective))
        }
        guard let detailed else { return rows }
        let worst = rows.indices.min {
            rows[$0]["left"]?.number ?? 2 < rows[$1]["left"]?.number ?? 2
        }
        let named = rows.firstIndex { $0.text(of: "budget").hasSameBytes(as: detailed) }
        if let index = detailed.isEmpty ? worst : named {
            let history = BudgetHistory(
                report: self,
                objective: objective,
                budget: budgets[index],
                counts: counts
            )
            rows[index] = rows[index].appending(try await history.json(from: storage))
        }
        return rows
    }

    private func warnings(
        of budget: Labels,
        _ counts: EventCounts,
        _ objective: Objective
    ) -> [String] {
        let span = counts.slots.range
        let (events, covered) = (
            counts.events(of: budget, in: span),
            counts.budgets[budget]?.coverage.length(within: span) ?? 0
        )
        var texts: [String] = []
        if covered == 0 {
            let selector = objective.indicator.recording.sources.first?.selectorText ?? "the query"
            texts.append("The period has no samples of \(selector.prefix(300)).")
        } else if span.length - covered > CounterReading.longestPause {
            texts.append(
                "Samples cover only \(TrafficText.share(Double(covered) / Double(span.length))) of the period."
            )
        }
        // Counters that are scraped at different times differ a little at the ends of the period.
        if events.bad > 1.001 * events.all || events.bad < -0.001 * events.all {
            texts.append(
                "There are more \(events.bad > 0 ? "bad" : "good") events than events in total, so the two do not fit together."
            )
        }
        return texts + counts.doubts.sorted().map(\.string)
    }
}

extension EventCounts {
    /// The numbers of a budget for a span.
    func json(of budget: Labels, in span: ClosedRange<Int64>, _ objective: Objective) -> JSON {
        let events = events(of: budget, in: span)
        return [
            "events": JSON(events.all), "bad": JSON(events.bad),
            "uncertain": JSON(events.uncertain),
            "left": objective.budgetLeft(after: events).map(JSON.number) ?? JSON.null,
            "left_at_worst": objective.budgetLeft(after: events.atWorst).map(JSON.number)
                ?? JSON.null,
            "covered": JSON(
                Double(budgets[budget]?.coverage.length(within: span) ?? 0) / Double(span.length)
            ),
        ]
    }
}

extension Objective {
    package var isOfWorkload: Bool { if case .workload = indicator.source { true } else { false } }
}
