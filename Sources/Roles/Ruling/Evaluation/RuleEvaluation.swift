internal import ClusterInterface
internal import MetricsModel

/// One evaluation of one rule.
struct RuleEvaluation {
    let context: GroupEvaluator
    var options: EvaluationOptions
    let rule: Rule
    /// The evaluation of the service level objective that the group was generated from; nil for an ordinary group.
    let objective: ObjectiveEvaluation?
    /// The maximum number of series or alerts; 0 for no limit.
    let limit: Int
    let room: LargeTexts.Room
    /// The tenants whose data is read; empty to read only ``tenant``.
    let sources: [TenantID]
    /// Whether the tenant may use `source_tenants`.
    let mayReadSources: Bool
    let tenant: TenantID
    /// The evaluation interval of the group, in milliseconds.
    let interval: Int64
    /// The evaluation time.
    var slot: Int64
    /// The evaluation time minus the query offset.
    ///
    /// The rule's query runs at this time, and the written samples get it as their timestamp.
    var sampleTime: Int64
    /// The rule's ``RuleState/gapSearchStart`` before this evaluation.
    let gapSearchStart: Int64

    func run(_ state: inout RuleState) async throws(EvaluationPostponed) {
        let start = context.clock()
        let isFirst = state.evaluatedAt == nil
        state.evaluatedAt = Int64(start * 1000)
        state.isQueryFailed = false
        state.wasUnavailable = nil
        do {
            guard sources.isEmpty || mayReadSources else {
                throw RuleFault(
                    message: "the tenant may not read source_tenants (limits.ruleFederation)"
                )
            }
            let result = try await result(of: rule.expression, at: sampleTime)
            state.gapSearchStart = nextGapSearchStart
            state.samplesRead = result.samplesRead ?? 0
            state.warning =
                result.warning ?? (rule.kind == .recording ? result.recordingWarning : nil)
            state.note(
                missingSeries: result.elements.isEmpty && result.samplesRead == 0
                    && rule.hasSelectors,
                at: slot
            )
            switch rule.kind {
            case .recording:
                state.lastError = try await record(result.elements, &state)
            case .alerting:
                state.lastError = try await raise(result.elements, isFirst: isFirst, &state)
            }
        } catch {
            state.lastError = try fail(with: error, &state)
            state.isQueryFailed = true
            state.gapSearchStart = gapSearchStart
        }
        state.health = state.lastError.isEmpty ? .good : .failed
        if state.health == .failed { state.failureCount += 1 }
        state.evaluationSeconds = context.clock() - start
    }

    func result(of expression: String, at time: Int64) async throws -> ExpressionResult {
        if let counted = try await objective?.result(of: expression, at: time) { return counted }
        return try await context.evaluator.result(
            of: expression,
            of: tenant,
            reading: sources,
            at: time
        )
    }

    /// Writes the results, and staleness markers for the series that are no longer in the result.
    ///
    /// - Returns: The error message; empty on success.
    func write(
        _ series: [SampledSeries],
        _ state: inout RuleState
    ) async throws(EvaluationPostponed) -> String {
        let current = Set(series.map(\.labels))
        let ended = state.written.filter { !current.contains($0) }
        var isResultWritten = false
        do {
            var answer = SampleWriteAnswer(writtenCount: 0)
            if !series.isEmpty, let objective {
                answer = try await objective.write(
                    series,
                    of: rule,
                    at: sampleTime,
                    with: context.writer
                )
            } else if !series.isEmpty {
                answer = try await context.writer.write(series, of: tenant)
            }
            isResultWritten = true
            // Refused staleness markers are ignored: they are expected if another rule now writes the series.
            let markers = ended.map { SampledSeries(endOf: $0, at: sampleTime) }
            if !markers.isEmpty { _ = try await context.writer.write(markers, of: tenant) }
            state.written = series.map(\.labels)
            let expected = options.mayBeRepeated ? answer.conflictCount : 0
            return answer.refusedCount > expected ? answer.message ?? "samples were refused" : ""
        } catch {
            // If the result itself is refused permanently, none of it is stored, so `written` stays as it is.
            if !error.isPermanentRefusal {
                // Some series may have been stored despite the error, so remember all of them. The next evaluation
                // writes staleness markers for any that are not in its result.
                state.written = series.map(\.labels) + ended
            } else if isResultWritten {
                // Drop the markers, because a retry would fail too. Their series end after the lookback period.
                state.written = series.map(\.labels)
            }
            return try fail(with: error, &state)
        }
    }

    /// Handles a rule's error: throws to postpone the whole group, or lets only this rule fail.
    ///
    /// - Returns: The text of the error.
    func fail(
        with error: any Error,
        _ state: inout RuleState
    ) throws(EvaluationPostponed) -> String {
        if let postponed = error as? EvaluationPostponed { throw postponed }
        if error is CancellationError || (error as? any RetryableError)?.isTemporary == true {
            guard options.skipsUnavailable, !Task.isCancelled else {
                throw EvaluationPostponed(error)
            }
            state.wasUnavailable = true
            if rule.kind == .recording { state.waitingSince = state.waitingSince ?? slot }
        }
        return (error as? RuleFault)?.message ?? "\(error)"
    }
}
