internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// One evaluation of one rule.
struct RuleEvaluation {
    /// The most labels that a recording rule adds; the time for adding them grows with their square.
    static let maximumRecordedLabelCount = 1000

    let context: GroupEvaluator
    let rule: Rule
    /// The most series or alerts; 0 for no limit.
    let limit: Int
    let room: LargeTexts.Room
    /// The tenants whose data is read; empty for that of ``tenant``.
    let sources: [TenantID]
    /// Whether the tenant has the right to name sources.
    let mayReadSources: Bool
    let tenant: TenantID
    /// That of the group, in milliseconds.
    let interval: Int64
    /// The evaluation time.
    var slot: Int64
    /// The time of the data, and of the samples that are written.
    var sampleTime: Int64

    func run(_ state: inout RuleState) async throws(EvaluationPostponed) {
        let start = context.clock()
        let isFirst = state.evaluatedAt == nil
        state.evaluatedAt = Int64(start * 1000)
        state.isQueryFailed = false
        do {
            guard sources.isEmpty || mayReadSources else {
                throw RuleFault(
                    message: "the tenant may not read source_tenants (limits.ruleFederation)"
                )
            }
            let result = try await context.evaluator.result(
                of: rule.expression,
                of: tenant,
                reading: sources,
                at: sampleTime
            )
            let awaitedSince = state.awaitsDataSince
            state.samplesRead = result.samplesRead ?? 0
            state.note(
                missingSeries: result.elements.isEmpty && result.samplesRead == 0
                    && !rule.selectors.isEmpty,
                at: slot
            )
            switch rule.kind {
            case .recording:
                state.lastError = try await record(result.elements, awaitedSince, &state)
            case .alerting:
                state.lastError = try await raise(result.elements, isFirst: isFirst, &state)
            }
        } catch {
            if let postponed = error as? EvaluationPostponed { throw postponed }
            guard !context.isTemporary(error) else { throw EvaluationPostponed(error) }
            state.isQueryFailed = true
            state.lastError = (error as? RuleFault)?.message ?? "\(error)"
        }
        state.health = state.lastError.isEmpty ? .good : .failed
        if state.health == .failed { state.failureCount += 1 }
        state.evaluationSeconds = context.clock() - start
    }

    /// Writes the results, and ends the series that have no result any more.
    ///
    /// - Returns: What went wrong, or an empty text.
    private func write(
        _ series: [SampledSeries],
        _ state: inout RuleState
    ) async throws(EvaluationPostponed) -> String {
        let current = Set(series.map(\.labels))
        let ended = state.written.filter { !current.contains($0) }
        let output = series + ended.map { SampledSeries(endOf: $0, at: sampleTime) }
        guard !output.isEmpty else { return "" }
        do {
            let answer = try await context.writer.write(output, of: tenant)
            state.written = series.map(\.labels)
            return answer.refusedCount > 0 ? answer.message ?? "samples were refused" : ""
        } catch {
            if let postponed = error as? EvaluationPostponed { throw postponed }
            guard !context.isTemporary(error) else { throw EvaluationPostponed(error) }
            // Some of them may be stored. The next evaluation ends those that it does not write.
            state.written = series.map(\.labels) + ended
            return "\(error)"
        }
    }

    /// Whether the source of the rule has fallen silent a short time ago.
    ///
    /// Its sender may be away; series that really end have a staleness marker, which counts as a sample.
    private func awaitsData(_ state: RuleState) -> Bool {
        state.awaitsDataSince.map { slot - $0 < context.settings.silenceTolerance } ?? false
    }

    // MARK: Recording rules

    /// - Parameter awaitedSince: The first evaluation time without data, if that was so at the last evaluation.
    private func record(
        _ elements: [SampledSeries],
        _ awaitedSince: Int64?,
        _ state: inout RuleState
    ) async throws -> String {
        guard !awaitsData(state) else { return "" }
        if let awaitedSince, state.missingSeries == nil {
            try await makeUp(since: awaitedSince, &state)
        }
        return try await write(try recorded(elements), &state)
    }

    /// Records the times at which the data had not come yet.
    private func makeUp(since start: Int64, _ state: inout RuleState) async throws {
        for time in stride(from: start, to: slot, by: Int64.Stride(interval)) {
            var earlier = self
            earlier.slot = time
            earlier.sampleTime += time - slot
            let elements = try await context.evaluator.evaluate(
                rule.expression,
                of: tenant,
                reading: sources,
                at: earlier.sampleTime
            )
            _ = try await earlier.write(try earlier.recorded(elements), &state)
        }
    }

    private func recorded(_ elements: [SampledSeries]) throws(RuleFault) -> [SampledSeries] {
        guard rule.labels.count <= Self.maximumRecordedLabelCount else {
            throw RuleFault(
                message: "the rule has more than \(Self.maximumRecordedLabelCount) labels"
            )
        }
        try room.check(elements.count * LargeTexts.excess(ofRecording: rule))
        var seen: Set<Labels> = []
        var series: [SampledSeries] = []
        for element in elements {
            let labels = rule.recordedLabels(of: element.labels)
            series.append(SampledSeries(labels: labels, element.value, at: sampleTime))
            guard seen.insert(series[series.count - 1].labels).inserted else {
                throw RuleFault(
                    message:
                        "vector contains metrics with the same labelset after applying rule labels"
                )
            }
        }
        guard limit == 0 || series.count <= limit else {
            throw RuleFault(message: "exceeded limit of \(limit) with \(series.count) series")
        }
        return series
    }

    // MARK: Alerting rules

    /// Alerts that fire are not resolved as soon as nothing is known of them any more.
    private func raise(
        _ elements: [SampledSeries],
        isFirst: Bool,
        _ state: inout RuleState
    ) async throws -> String {
        let drafts = try await drafts(elements)
        let tolerance = awaitsData(state) ? context.settings.silenceTolerance : 0
        try state.alerts.update(
            with: drafts,
            of: rule,
            keepFiringTime: max(rule.keepFiringTime, tolerance),
            limit: limit,
            room: room,
            at: slot,
            earlier: isFirst && !drafts.isEmpty ? await earlierAlerts() : [:]
        )
        return try await write(state.alerts.series(at: sampleTime), &state)
    }

    /// Expands the templates when it is the tenant's turn, and runs the queries that they need in between.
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
            if let query = drafting.neededQuery { answer = await result(of: query) }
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

    private func result(of query: String) async -> Result<[SampledSeries], any Error> {
        do {
            return .success(
                try await context.evaluator.evaluate(query, of: tenant, reading: sources, at: slot)
            )
        } catch {
            return .failure(error)
        }
    }

    /// Since when alerts have been active that another group, or a Prometheus server, has evaluated until now.
    private func earlierAlerts() async -> [Labels: Int64] {
        guard rule.pendingTime > 0 else { return [:] }
        let query = "ALERTS_FOR_STATE{alertname=\(QuotedText.quote(rule.name))}"
        let elements = try? await context.evaluator.evaluate(query, of: tenant, at: sampleTime)
        var times: [Labels: Int64] = [:]
        for element in elements ?? [] {
            // The tenant can write any number into this series.
            guard let seconds = element.value.float.flatMap({ Int64(exactly: $0) }),
                seconds >= 0, seconds <= slot / 1000
            else { continue }
            times[element.labels.setting(Labels.metricName, to: "")] = seconds * 1000
        }
        return times
    }
}
