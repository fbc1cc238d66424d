package import MetricsModel
package import PromQL

/// The burn rates and the budgets of an objective at one time.
package struct ObjectiveSample: Sendable {
    /// Each series has one sample; a window without events has no series.
    package private(set) var series: [SeriesSamples] = []
    /// Says why the numbers may be wrong.
    package let warning: String?
    package let past: ObjectivePast

    /// - Parameter known: The past of the previous evaluation.
    package init(
        of objective: Objective,
        at time: Int64,
        after known: ObjectivePast?,
        from storage: any TrafficStorage
    ) async throws {
        let (plan, start) = (
            ObjectivePast.Plan(of: objective, at: time), objective.span(at: time).lowerBound
        )
        let edges = Set(objective.windows.map { time - $0 } + [start, plan.end, time]).filter {
            $0 >= plan.end
        }
        let recent = try EventCounts(
            try await objective.indicator.recording.countSent(
                Slots(edges: edges.sorted()),
                storage
            ),
            in: storage.memory
        )
        let isContinued = recent.budgets.values.contains { $0.coverage.contains(plan.end + 1) }
        if let known, known.plan == plan, known.wasContinued == isContinued {
            past = known
        } else {
            past = try await ObjectivePast(
                of: objective,
                plan,
                isContinued: isContinued,
                from: storage
            )
        }
        warning = recent.doubts.union(past.counts.doubts).min()?.string
        let own = Objective.ownLabels
        for budget in Set(recent.budgets.keys).union(past.counts.budgets.keys).sorted() {
            let pairs = (budget.pairs + objective.labels.pairs).map { ($0.name, $0.value) }
            let labels = Labels(
                pairs + [(own.name, objective.name), (own.indicator, plan.indicator)]
            )
            try storage.memory.charge((objective.windows.count + 1) * (labels.key.count + 256))
            func add(
                _ name: String,
                since start: Int64,
                window: String,
                _ value: (Events) -> Double?
            ) {
                let events = past.counts.events(of: budget, in: start...time).adding(
                    recent.events(of: budget, in: start...time)
                )
                guard let value = value(events) else { return }
                let labels = labels.setting(Labels.metricName, to: name).setting(
                    own.window,
                    to: window
                )
                series.append(
                    SeriesSamples(
                        labels: labels,
                        samples: SampleColumns(timestamps: [time], values: [value])
                    )
                )
            }
            add(Objective.budgetName, since: start, window: "", objective.budgetLeft)
            for length in objective.windows.sorted() {
                add(
                    Objective.burnRateName,
                    since: time - length,
                    window: DurationText.text(milliseconds: length),
                    objective.burnRate
                )
            }
        }
        guard Set(series.map(\.labels)).count == series.count else {
            throw TrafficError(
                "several budgets have the same labels once those of the objective are added"
            )
        }
    }
}

/// Lets rules count from the series of their tenant.
package protocol TrafficReader: Sendable {
    /// - Parameter purpose: The text that lists and logs show in place of a query.
    func readTraffic<Value: Sendable>(
        of tenant: TenantID,
        at time: Int64,
        for purpose: String,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value
}
