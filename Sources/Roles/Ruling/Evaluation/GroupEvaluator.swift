package import ClusterInterface
package import MetricsModel
internal import PromQL
package import Scheduling
internal import Telemetry
internal import Traffic

/// Evaluates rule groups: runs their queries, writes the results, and returns the alerts to send.
package struct GroupEvaluator: Sendable {
    let evaluator: any ExpressionEvaluator
    package var writer: any SampleWriter
    package let settings: RulingSettings
    let limits: LimitsTable
    /// Returns the current time in seconds since the Unix epoch.
    let clock: @Sendable () -> Double
    /// The ledger to which a ruler charges the memory of its groups' states.
    package var ledger = MemoryLedger()
    /// Returns the executor on which a ruler evaluates a tenant's groups; nil means the default executor.
    package var executors: @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil }

    package init(
        evaluator: any ExpressionEvaluator,
        writer: any SampleWriter,
        settings: RulingSettings,
        limits: LimitsTable = LimitsTable(),
        clock: @escaping @Sendable () -> Double
    ) {
        self.evaluator = evaluator
        self.writer = writer
        self.settings = settings
        self.limits = limits
        self.clock = clock
    }

    /// Evaluates all rules of a group, one after the other, so that each sees the results of earlier rules.
    ///
    /// - Parameters:
    ///   - state: The state after the last evaluation, adapted to the group.
    ///   - slot: The evaluation time, in milliseconds since the Unix epoch.
    /// - Returns: The alerts to be sent.
    /// - Throws: ``EvaluationPostponed`` if the cluster does not answer. The state is then unchanged, and the
    ///   evaluation has to be repeated; samples that it has already written do no harm.
    package func evaluate(
        _ group: RuleGroup,
        of tenant: TenantID,
        _ state: inout GroupState,
        at slot: Int64,
        options: EvaluationOptions = EvaluationOptions()
    ) async throws(EvaluationPostponed) -> [AlertNotification] {
        var new = state
        let notifications = try await evaluateRules(of: group, tenant, &new, slot, options)
        state = new
        return notifications
    }

    private func evaluateRules(
        of group: RuleGroup,
        _ tenant: TenantID,
        _ state: inout GroupState,
        _ slot: Int64,
        _ options: EvaluationOptions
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
        var size = RuleMemory.size(of: group, state)
        let objective = group.objectiveRules.map {
            ObjectiveEvaluation(
                $0,
                in: options.namespace,
                of: tenant,
                reader: evaluator as? any TrafficReader,
                after: state.past
            )
        }
        for (index, rule) in group.rules.enumerated() {
            if Task.isCancelled { throw EvaluationPostponed(CancellationError()) }
            excess -= LargeTexts.excess(of: rule, state.rules[index])
            size -= RuleMemory.size(of: rule, state.rules[index])
            let evaluation = RuleEvaluation(
                context: self,
                options: options,
                rule: rule,
                objective: objective,
                limit: Self.smaller(group.limit, limits.maxRuleEvaluationResults),
                room: LargeTexts.Room(
                    besides: excess,
                    memory: RuleMemory(options.memory, besides: size)
                ),
                sources: group.sourceTenants,
                mayReadSources: limits.allowsRuleFederation,
                tenant: tenant,
                interval: interval,
                slot: slot,
                sampleTime: slot - offset,
                gapSearchStart: min(state.rules[index].gapSearchStart ?? .max, slot - offset)
            )
            try await traced("evaluate rule") { span async throws(EvaluationPostponed) in
                span?.set("engram.rule.name", rule.name)
                try await evaluation.run(&state.rules[index])
                if state.rules[index].health == .failed { span?.fail(state.rules[index].lastError) }
            }
            excess += LargeTexts.excess(of: rule, state.rules[index])
            size += RuleMemory.size(of: rule, state.rules[index])
            options.memory?.set(size)
            // If the query failed, ``AlertReminder`` resends the rule's alerts instead.
            guard rule.kind == .alerting, !state.rules[index].isQueryFailed else { continue }
            let due = takeDueAlerts(of: &state.rules[index].alerts, at: slot, options)
            // For a late evaluation, base the expiry on the current time, so that alerts have not expired when they
            // arrive.
            let time = max(slot, Int64(clock() * 1000) - interval)
            notifications += settings.notifications(due, of: rule, in: group, tenant, at: time)
        }
        if notifications.contains(where: \.isResolved) { keepFiring(&state, &notifications) }
        await endAbandoned(&state, of: tenant, at: slot - offset, options)
        let past = objective?.past(at: slot - offset)
        // If the past event counts of the group's service level objective do not fit in memory, drop them. Each
        // evaluation then computes them again.
        let room = RuleMemory(options.memory, besides: size - (state.past?.size ?? 0))
        state.past = past.flatMap { (try? room.cover($0.size)) == nil ? nil : $0 }
        state.lastSlot = slot
        if options.isCatchUp { state.catchUpCount += 1 }
        state.evaluatedAt = Int64(start * 1000)
        state.evaluationSeconds = clock() - start
        return notifications
    }

    /// The smaller of two limits, where 0 means no limit.
    private static func smaller(_ first: Int, _ second: Int) -> Int {
        first == 0 || second == 0 ? max(first, second) : min(first, second)
    }

    private func takeDueAlerts(
        of alerts: inout AlertList,
        at slot: Int64,
        _ options: EvaluationOptions
    ) -> [Alert] {
        alerts.prepareSending(to: settings.webhooks, hasSeveralTenants: options.hasSeveralTenants)
        return alerts.takeDue(
            at: slot,
            resendDelay: settings.resendDelay,
            isCatchUp: options.isCatchUp && !options.isFallingBehind
        )
    }

    /// Suppresses the "resolved" notification of an alert if another rule of the group is firing an alert with the same
    /// labels.
    private func keepFiring(_ state: inout GroupState, _ notifications: inout [AlertNotification]) {
        let firing = Set(
            state.rules.flatMap(\.alerts.alerts).filter { $0.state == .firing }.map(\.labels)
        )
        notifications.removeAll { $0.isResolved && firing.contains($0.ownLabels) }
        for index in state.rules.indices { state.rules[index].alerts.removeResolved(firing) }
    }

    /// Writes staleness markers for the series of removed rules, unless another rule now writes these series.
    private func endAbandoned(
        _ state: inout GroupState,
        of tenant: TenantID,
        at time: Int64,
        _ options: EvaluationOptions
    ) async {
        guard !state.abandoned.isEmpty else { return }
        let continued = Set(state.rules.flatMap(\.written))
        let ended = state.abandoned.filter { !continued.contains($0) }
        let markers = ended.map { SampledSeries(endOf: $0, at: time) }
        do {
            if !markers.isEmpty { _ = try await writer.write(markers, of: tenant) }
            state.abandoned = []
        } catch {
            // After any other error, the series stay in `abandoned`, so the next evaluation tries again.
            guard error.isPermanentRefusal else { return }
            state.abandoned = []
            options.reportDroppedMarkers?(error)
        }
    }
}

/// The error for an evaluation that has to be repeated because the cluster did not answer.
package struct EvaluationPostponed: Error, CustomStringConvertible {
    package var description: String

    package init(_ cause: any Error) { description = "\(cause)" }
}

extension Error {
    /// Whether this error of a write says that nothing was stored, and that a retry cannot succeed.
    var isPermanentRefusal: Bool { (self as? any RetryableError)?.isTemporary == false }
}

extension SampledSeries {
    /// Creates a series whose only sample is a staleness marker.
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
