internal import JSONCoding
internal import MetricsModel

/// The history of one error budget over its period, the incidents that consumed it, and the earlier periods.
struct BudgetHistory {
    let report: ObjectiveReport
    let objective: Objective
    let budget: Labels
    /// The counts of the period so far, in the slots that ``slots(of:)`` returns.
    let counts: EventCounts

    private static let earlierCount = 6
    private static let maximumIncidents = 20

    /// Divides a span into slots.
    ///
    /// If the span is longer than three days, the slots are aligned to hours, so that block summaries can be used.
    static func slots(of span: ClosedRange<Int64>) -> Slots {
        Slots(
            span,
            length: span.length <= 3 * Slots.day
                ? Recording.interval : span.length <= 100 * Slots.day ? Slots.hour : 6 * Slots.hour
        )
    }

    func json(from storage: any TrafficStorage) async throws -> JSON {
        let (span, calendar, isMonthly) = (
            counts.slots.range, objective.calendar, report.isMonthly(objective)
        )
        let earlier = sequence(first: span) {
            isMonthly
                ? calendar.span(of: calendar.month(at: $0.lowerBound))
                : $0.lowerBound - span.length...$0.lowerBound
        }.prefix(Self.earlierCount + 1).dropFirst().map(\.self)
        let slots = Self.slots(of: span)
        // At each time in this period, the rolling window reaches back into the previous period. Count that period in
        // the same slots, shifted back by one period.
        let edges =
            earlier.map(\.lowerBound)
            + (isMonthly ? [span.lowerBound] : slots.edges.map { $0 - span.length })
        let before = try await objective.indicator.count(
            in: Slots(edges: Set(edges).sorted()),
            from: storage
        )
        let points = slots.edges.map { time -> JSON in
            let window = (isMonthly ? span.lowerBound : time - span.length)...time
            let events = before.events(of: budget, in: window).adding(
                counts.events(of: budget, in: window)
            )
            return .array([
                JSON(time: time), objective.budgetLeft(after: events).map(JSON.number) ?? .null,
            ])
        }
        let incidents = incidents(in: slots)
        return [
            "history": points, "incidents": Array(incidents.prefix(Self.maximumIncidents)),
            "incident_count": incidents.count,
            "periods": earlier.map {
                report.period($0, of: objective).appending(
                    before.json(of: budget, in: $0, objective)
                )
            },
            "earlier_warnings": before.doubts.subtracting(counts.doubts).sorted().map(\.string),
        ]
    }

    /// The time spans in which the objective was missed, sorted by their number of bad events in descending order.
    private func incidents(in slots: Slots) -> [JSON] {
        var missed = Coverage()
        for slot in 0..<slots.count
        where objective.burnRate(of: counts.events(of: budget, in: slots[slot])) ?? 0 > 1 {
            missed.add(slots[slot])
        }
        let allowed = objective.allowedRatio * counts.events(of: budget, in: slots.range).all
        return missed.spans.map { ($0, counts.events(of: budget, in: $0)) }.sorted {
            $0.1.bad > $1.1.bad
        }.map { span, events in
            [
                "start": JSON(time: span.lowerBound), "end": JSON(time: span.upperBound),
                "events": JSON(events.all), "bad": JSON(events.bad),
                "used": JSON(events.bad / allowed, digits: 6),
            ]
        }
    }
}
