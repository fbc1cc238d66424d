package import MetricsModel
package import PromQL

/// The burn rates and the budgets of an objective at one time.
package struct ObjectiveSample: Sendable {
    /// The objective's series, with one sample each; a window without events has no series.
    package private(set) var series: [SeriesSamples] = []
    /// For each budget, its labels without ``Objective/ownLabels``, and its burn rates by window length in
    /// milliseconds.
    package private(set) var burnRates: [(labels: Labels, byWindow: [Int64: Double])] = []
    /// Whether any series of total events is still being scraped at the evaluation time.
    package let isScraped: Bool
    /// Says why the numbers may be wrong.
    package let warning: String?
    package let past: ObjectivePast

    private static let ownNames = LabelNameSet(Objective.ownLabelNames)

    /// - Parameter known: The ``past`` of the previous evaluation, which is reused if it is still valid.
    package init(
        of objective: Objective,
        in namespace: String,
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
        let recent = try await objective.indicator.countRecent(
            in: Slots(edges: edges.sorted()),
            from: storage
        )
        let latest =
            try await objective.indicator.countSliding(
                windows: objective.windows,
                at: time,
                from: storage
            ) ?? recent
        let short = try await ShortWindows(of: objective, at: time, from: storage)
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
        let doubts = recent.doubts.union(past.counts.doubts).sorted().map(\.string)
        // Keep only five warnings, because a workload can have a warning for each of its callers, and the objective's
        // rule holds the warnings in memory.
        let warnings =
            [short.warning].compactMap(\.self) + doubts.prefix(5)
            + (doubts.count > 5 ? ["The report has more warnings."] : [])
        warning =
            await storage.lossWarning(in: TimeRange(after: start...time))
            ?? (warnings.isEmpty ? nil : warnings.joined(separator: " "))
        isScraped = latest.budgets.values.contains { $0.coverage.contains(time) }
        let own = Objective.ownLabels
        for budget in Set(recent.budgets.keys).union(latest.budgets.keys).union(
            past.counts.budgets.keys
        ).sorted() {
            let pairs =
                budget.pairs.map { (Self.exportedName(of: $0.name), $0.value) }
                + objective.labels.pairs.map { ($0.name, $0.value) }
            let labels = Labels(
                pairs + [
                    (own.name, objective.name), (own.namespace, namespace),
                    (own.indicator, plan.indicator),
                ]
            )
            try storage.memory.charge((objective.windows.count + 1) * (labels.key.count + 256))
            func events(since start: Int64) -> Events {
                past.counts.events(of: budget, in: start...time).adding(
                    recent.events(of: budget, in: start...time)
                )
            }
            func add(_ name: String, _ value: Double?, window: String = "") {
                guard let value else { return }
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
            add(Objective.budgetName, objective.budgetLeft(after: events(since: start)))
            var rates: [Int64: Double] = [:]
            for length in objective.windows.sorted() {
                rates[length] = objective.burnRate(
                    of: length <= Slots.hour
                        ? (short.counts[length] ?? latest).events(
                            of: budget,
                            in: time - length...time
                        )
                        : events(since: time - length)
                )
                add(
                    Objective.burnRateName,
                    rates[length],
                    window: DurationText.text(milliseconds: length)
                )
            }
            burnRates.append((labels.dropping(Self.ownNames), rates))
        }
        guard Set(series.map(\.labels)).count == series.count else {
            throw TrafficError(
                "several budgets have the same labels once those of the objective are added"
            )
        }
    }

    /// Returns the name that a label of a budget has in the objective's series.
    ///
    /// A name that clashes with one of ``Objective/ownLabels`` gets the prefix `exported_`. A name that could be the
    /// result of this renaming gets the prefix too, so that different budgets keep different labels.
    private static func exportedName(of name: String) -> String {
        let prefix = "exported_"
        var base = name[...]
        while base.hasPrefix(prefix) { base = base.dropFirst(prefix.count) }
        return Objective.ownLabelNames.contains(String(base)) ? prefix + name : name
    }
}

/// Gives rule evaluations access to the ``TrafficStorage`` of their tenant.
package protocol TrafficReader: Sendable {
    /// - Parameter purpose: The text to show in place of a query in query lists and logs.
    func readTraffic<Value: Sendable>(
        of tenant: TenantID,
        at time: Int64,
        for purpose: String,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value
}
