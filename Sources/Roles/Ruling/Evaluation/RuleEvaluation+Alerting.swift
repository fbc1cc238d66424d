internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Alerting rules.
extension RuleEvaluation {
    /// Updates the alerts, and writes their series; the alerts are sent even if the write fails.
    ///
    /// - Returns: The error message of the write; empty on success.
    func raise(
        _ elements: [SampledSeries],
        isFirst: Bool,
        _ state: inout RuleState
    ) async throws -> String {
        var drafts = try await drafts(elements)
        let active = Set(state.alerts.active.map(\.labels))
        let mayBegin =
            options.mayLackRecording != nil && drafts.contains { !active.contains($0.labels) }
        let isChanging = mayBegin || state.alerts.hasFiringAlert(besides: drafts)
        let hold = isChanging ? try await hold(&state) : nil
        // Evaluate the rule again before changing its alerts. The first query may have read a recorded series while it
        // still had a gap from an outage, and the recording rule may have filled that gap since.
        if isChanging, hold == nil, let mayLack = options.mayLackRecording,
            rule.selectedMetrics.contains(where: mayLack)
        {
            drafts = try await self.drafts(
                try await result(of: rule.expression, at: sampleTime).elements
            )
        }
        // Raise no new alerts while an outage has left a gap in the recorded series. Such an alert could be caused by
        // the gap, and not by a problem in the tenant's systems.
        if let hold, hold.alerts == nil { drafts.removeAll { !active.contains($0.labels) } }
        try state.alerts.update(
            with: drafts,
            of: rule,
            hold: hold,
            limit: limit,
            room: room,
            at: slot,
            earlier: isFirst && !drafts.isEmpty ? await earlierAlerts() : [:]
        )
        return try await write(state.alerts.series(at: sampleTime), &state)
    }

    /// The alerts to keep firing because their samples are missing; nil if no samples are missing.
    private func hold(_ state: inout RuleState) async throws -> AlertHold? {
        guard let missing = try await missingSamples(&state) else { return nil }
        var hold = AlertHold(reason: missing.reason)
        if let last = missing.lastResult { hold.alerts = Set(try await drafts(last).map(\.labels)) }
        return hold
    }

    /// Expands the templates in the tenant's time slices, and runs the queries that they need in between.
    private func drafts(_ elements: [SampledSeries]) async throws -> [AlertDraft] {
        let common = TemplateContext(
            labels: [:],
            value: .float(0),
            externalLabels: context.settings.externalLabels(tenant),
            externalURL: context.settings.externalURL,
            time: slot
        )
        var drafting = AlertDrafting(rule, elements: elements, context: common, room: room)
        while !drafting.isDone {
            var answer: Result<[SampledSeries], any Error>?
            if let query = drafting.neededQuery { answer = await self.answer(to: query) }
            drafting = try await context.evaluator.compute(for: tenant) {
                [drafting, answer] check in
                var drafting = drafting
                if let answer { try drafting.answer(answer) }
                try drafting.run(check: check)
                return drafting
            }
        }
        return drafting.drafts
    }

    private func answer(to query: String) async -> Result<[SampledSeries], any Error> {
        do {
            return .success(
                try await context.evaluator.orderedElements(
                    of: query,
                    of: tenant,
                    reading: sources,
                    at: slot
                )
            )
        } catch {
            return .failure(error)
        }
    }

    /// The activation times of this rule's alerts, as another group or a Prometheus server has written them to
    /// `ALERTS_FOR_STATE`.
    private func earlierAlerts() async -> [Labels: Int64] {
        guard rule.pendingTime > 0 else { return [:] }
        let query = "ALERTS_FOR_STATE{alertname=\(QuotedText.quote(rule.name))}"
        let elements = try? await context.evaluator.evaluate(query, of: tenant, at: sampleTime)
        var times: [Labels: Int64] = [:]
        for element in elements ?? [] {
            // Validate the value, because the tenant can write any number into this series.
            guard let seconds = element.value.float.flatMap({ Int64(exactly: $0) }),
                seconds >= 0, seconds <= slot / 1000
            else { continue }
            times[element.labels.setting(Labels.metricName, to: "")] = seconds * 1000
        }
        return times
    }
}
