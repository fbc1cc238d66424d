public import ClusterInterface
public import MetricsModel
internal import PromQL

/// Evaluates rule groups: queries, writes the results, and says which alerts are to be sent.
public struct GroupEvaluator: Sendable {
    /// The longest expression in the link of an alert, in bytes; a request repeats the link for each alert.
    static let maximumLinkedSize = 16 << 10

    let evaluator: any ExpressionEvaluator
    public var writer: any SampleWriter
    public let settings: RulingSettings
    let limits: LimitsTable
    /// Seconds since the Unix epoch.
    let clock: @Sendable () -> Double
    /// Whether the same evaluation can succeed later.
    let isTemporary: @Sendable (any Error) -> Bool

    public init(
        evaluator: any ExpressionEvaluator,
        writer: any SampleWriter,
        settings: RulingSettings,
        limits: LimitsTable = LimitsTable(),
        clock: @escaping @Sendable () -> Double,
        isTemporary: @escaping @Sendable (any Error) -> Bool = { _ in false }
    ) {
        self.evaluator = evaluator
        self.writer = writer
        self.settings = settings
        self.limits = limits
        self.clock = clock
        self.isTemporary = isTemporary
    }

    /// Evaluates all rules of a group, one after the other, so that each sees the results of those before.
    ///
    /// - Parameters:
    ///   - state: That of the last evaluation, adapted to the group.
    ///   - slot: The evaluation time, in milliseconds since the Unix epoch.
    ///   - isMadeUp: Whether a later evaluation follows at once. Alerts are then not sent yet.
    /// - Returns: The alerts to be sent.
    /// - Throws: ``EvaluationPostponed`` if the cluster does not answer. The state is then that of the last evaluation, and
    ///   this one has to be repeated; what it has written already does no harm.
    public func evaluate(
        _ group: RuleGroup,
        of tenant: TenantID,
        _ state: inout GroupState,
        at slot: Int64,
        isMadeUp: Bool = false
    ) async throws(EvaluationPostponed) -> [AlertNotification] {
        var new = state
        let notifications = try await evaluateRules(of: group, tenant, &new, slot, isMadeUp)
        state = new
        return notifications
    }

    private func evaluateRules(
        of group: RuleGroup,
        _ tenant: TenantID,
        _ state: inout GroupState,
        _ slot: Int64,
        _ isMadeUp: Bool
    ) async throws(EvaluationPostponed) -> [AlertNotification] {
        precondition(state.rules.count == group.rules.count, "\(group.name)")
        let start = clock()
        var notifications: [AlertNotification] = []
        let offset = group.queryOffset ?? settings.queryOffset
        let interval = group.interval ?? settings.evaluationInterval
        let limits = limits.limits(for: tenant)
        var excess = zip(group.rules, state.rules).reduce(0) {
            $0 + LargeTexts.excess(of: $1.0, $1.1)
        }
        for (index, rule) in group.rules.enumerated() {
            if Task.isCancelled { throw EvaluationPostponed(CancellationError()) }
            excess -= LargeTexts.excess(of: rule, state.rules[index])
            let evaluation = RuleEvaluation(
                context: self,
                rule: rule,
                limit: Self.smaller(group.limit, limits.maxRuleEvaluationResults),
                room: LargeTexts.Room(besides: excess),
                sources: group.sourceTenants,
                mayReadSources: limits.allowsRuleFederation,
                tenant: tenant,
                interval: interval,
                slot: slot,
                sampleTime: slot - offset
            )
            try await evaluation.run(&state.rules[index])
            excess += LargeTexts.excess(of: rule, state.rules[index])
            guard !isMadeUp, rule.kind == .alerting else { continue }
            notifications += self.notifications(
                of: rule,
                in: group,
                tenant,
                &state.rules[index],
                at: slot
            )
        }
        await endAbandoned(&state, of: tenant, at: slot - offset)
        state.departed.removeAll { slot - $0.lastSlot > AlertList.resolvedRetention }
        state.lastSlot = slot
        if isMadeUp { state.madeUpCount += 1 }
        state.evaluatedAt = Int64(start * 1000)
        state.evaluationSeconds = clock() - start
        return notifications
    }

    /// The smaller one of two limits of which 0 is none.
    private static func smaller(_ first: Int, _ second: Int) -> Int {
        first == 0 || second == 0 ? max(first, second) : min(first, second)
    }

    private func notifications(
        of rule: Rule,
        in group: RuleGroup,
        _ tenant: TenantID,
        _ state: inout RuleState,
        at slot: Int64
    ) -> [AlertNotification] {
        // After a failure nobody knows whether the alerts still hold.
        guard state.evaluatedAt != nil, !state.isQueryFailed else { return [] }
        let interval = group.interval ?? settings.evaluationInterval
        let externalLabels = settings.externalLabels(tenant)
        let due = state.alerts.takeDue(at: slot, resendDelay: settings.resendDelay)
        guard !due.isEmpty else { return [] }
        let isLinked = rule.expression.utf8.count <= Self.maximumLinkedSize
        let url =
            settings.externalURL + URLText.graph(isLinked ? rule.expression : "", asTable: true)
        return due.map { alert in
            AlertNotification(
                alert,
                adding: externalLabels,
                at: slot,
                validity: 4 * max(interval, settings.resendDelay),
                generatorURL: url
            )
        }
    }

    /// Ends the series of rules that are gone, unless another rule has continued them.
    private func endAbandoned(
        _ state: inout GroupState,
        of tenant: TenantID,
        at time: Int64
    ) async {
        guard !state.abandoned.isEmpty else { return }
        let continued = Set(state.rules.flatMap(\.written))
        let ended = state.abandoned.filter { !continued.contains($0) }
        let markers = ended.map { SampledSeries(endOf: $0, at: time) }
        do {
            if !markers.isEmpty { _ = try await writer.write(markers, of: tenant) }
            state.abandoned = []
        } catch {
            // The next evaluation tries again.
        }
    }
}

/// The cluster did not answer during an evaluation.
public struct EvaluationPostponed: Error, CustomStringConvertible {
    public var description: String

    public init(_ cause: any Error) { description = "\(cause)" }
}

extension SampledSeries {
    /// A staleness marker.
    init(endOf labels: Labels, at time: Int64) {
        self.init(
            labels: labels,
            samples: SampleColumns(timestamps: [time], values: [StaleMarker.value])
        )
    }

    /// The value of the only sample.
    var value: SampleValue {
        if let value = samples.values.first { return .float(value) }
        return samples.histograms.values.first.map(SampleValue.histogram) ?? .float(.nan)
    }

    init(labels: Labels, _ value: SampleValue, at time: Int64) {
        switch value {
        case .float(let value):
            self.init(labels: labels, samples: SampleColumns(timestamps: [time], values: [value]))
        case .histogram(let value):
            let histograms = HistogramColumns(timestamps: [time], values: [value])
            self.init(labels: labels, samples: SampleColumns(histograms: histograms))
        }
    }
}
