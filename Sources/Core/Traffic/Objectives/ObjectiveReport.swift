package import JSONCoding
internal import MetricsModel
internal import PromQL

/// Reports the error budgets of objectives, sorted so that the budget with the least left comes first.
///
/// `docs/guides/objectives.md` describes the JSON.
package struct ObjectiveReport: Sendable {
    /// The time up to which events are counted, in milliseconds since the Unix epoch.
    package let time: Int64
    /// If set, the month to report instead of each objective's period, numbered as in ``MonthCalendar``.
    package var month: Int64?
    /// The selector of the budget whose history is included; empty for the worst budget, nil for no history.
    package var detailed: String?

    /// The number of objectives that are counted concurrently.
    ///
    /// Concurrency helps because each count spends time waiting for many small reads.
    private static let concurrency = 4

    package init(at time: Int64) { self.time = time }

    /// Returns the rows of the report; an objective that cannot be counted gets a row with the error.
    package func rows(
        of objectives: [(namespace: String, objective: Objective)],
        from storage: any TrafficStorage
    ) async throws -> JSON {
        let rows = try await withThrowingTaskGroup(of: (Int, [JSON]).self) { tasks in
            var found = [[JSON]](repeating: [], count: objectives.count)
            for (index, (namespace, objective)) in objectives.enumerated() {
                if index >= Self.concurrency, let (done, rows) = try await tasks.next() {
                    found[done] = rows
                }
                tasks.addTask {
                    let rows = try await self.rows(of: objective, in: namespace, from: storage)
                    return (index, rows)
                }
            }
            for try await (done, rows) in tasks { found[done] = rows }
            return found.flatMap(\.self)
        }
        func rank(_ row: JSON) -> Double {
            row["error"] != nil ? -.infinity : row["left"]?.number ?? .infinity
        }
        return .array(rows.sorted { rank($0) < rank($1) })
    }

    private func rows(
        of objective: Objective,
        in namespace: String,
        from storage: any TrafficStorage
    ) async throws -> [JSON] {
        let span = month.map(objective.calendar.span) ?? objective.span(at: time)
        let head = describe(objective, in: namespace).appending(period(span, of: objective))
        do {
            let budgets = try await budgets(of: objective, in: span, from: storage)
            try storage.memory.charge(budgets.count * (4096 + 2 * objective.description.utf8.count))
            return budgets.map(head.appending)
        } catch {
            // Run an empty computation, which throws if the request has timed out. A timeout then fails the whole
            // request instead of producing an error row.
            try await storage.compute { try $0() }
            return [head.appending(["error": "\(error)"])]
        }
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
        // Use short slots if the report includes the history, or if good events could exceed the total. A single long
        // slot would hide such an excess.
        let edges =
            detailed == nil && !objective.indicator.hasSeparateGoodEvents
            ? [span.lowerBound, span.upperBound] : BudgetHistory.slots(of: span).edges
        let counts = try await objective.indicator.count(
            in: Slots(edges: Set(edges + [lastHour.lowerBound]).sorted()),
            from: storage
        )
        let latest =
            try await objective.indicator.countSliding(
                windows: [lastHour.length],
                at: span.upperBound,
                from: storage
            ) ?? counts
        let budgets = counts.budgets.isEmpty ? [.empty] : counts.budgets.keys.sorted()
        let warnings = try await BudgetWarnings(counts, of: objective.indicator, storage)
        var rows = budgets.map { budget -> JSON in
            let names: JSON = [
                "budget": budget == .empty
                    ? ""
                    : budget.pairs.map { LabelMatcher(name: $0.name, equals: $0.value) }
                        .selectorText,
                "labels": JSON(members: budget.pairs.map { ($0.name, $0.value) }),
                "burn_rate": JSON(objective.burnRate(of: latest.events(of: budget, in: lastHour))),
                "warnings": warnings.texts(of: budget),
            ]
            return names.appending(counts.json(of: budget, in: span, objective))
        }
        guard let detailed else { return rows }
        let worst = rows.indices.min {
            rows[$0]["left"]?.number ?? 2 < rows[$1]["left"]?.number ?? 2
        }
        let named = rows.firstIndex(where: { $0.text(of: "budget").hasSameBytes(as: detailed) })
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
}

extension EventCounts {
    /// Returns the event counts of a budget in `span`, and the share of the budget that is left, as JSON.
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
