internal import ClusterInterface
internal import MetricsModel

/// Recording rules.
extension RuleEvaluation {
    /// The maximum number of labels that a recording rule adds; the time for adding them is quadratic in their number.
    static let maximumRecordedLabelCount = 1000

    /// Writes the results of a recording rule.
    ///
    /// While samples are missing, it writes nothing. Once they have arrived, it catches up on the skipped evaluation
    /// times.
    ///
    /// - Returns: The error message; empty on success.
    func record(_ elements: [SampledSeries], _ state: inout RuleState) async throws -> String {
        let since = state.waitingSince ?? slot
        let mayWait = state.waitingSince != nil || elements.isEmpty && !state.written.isEmpty
        if mayWait, slot - since < Self.maximumSilence,
            try await missingSamples(&state) != nil
        {
            state.waitingSince = since
            return ""
        }
        guard state.waitingSince != nil else {
            return try await write(try recorded(elements), &state)
        }
        // Catch up on the skipped times first. The newest result is written even if that fails, because alerts may
        // depend on it.
        let error = try await catchUp(since: since, &state)
        // Evaluate again, because the rule may read the samples that it has just written.
        let elements = try await result(of: rule.expression, at: sampleTime).elements
        let refusal = try await write(try recorded(elements), &state)
        return error ?? refusal
    }

    /// Catches up on the evaluation times that the rule has skipped.
    ///
    /// - Returns: The message of the error that interrupted the catch-up; nil if all times were evaluated.
    private func catchUp(
        since start: Int64,
        _ state: inout RuleState
    ) async throws(EvaluationPostponed) -> String? {
        let count = min(slot - start, context.settings.catchUpTime) / interval
        for time in stride(from: slot - count * interval, to: slot, by: Int64.Stride(interval)) {
            var earlier = self
            earlier.options.mayBeRepeated = true
            earlier.slot = time
            earlier.sampleTime += time - slot
            state.waitingSince = time
            var text: String
            do {
                let result = try await result(of: rule.expression, at: earlier.sampleTime)
                text = try await earlier.write(try earlier.recorded(result.elements), &state)
            } catch {
                text = try fail(with: error, &state)
            }
            if state.wasUnavailable == true { return text }
            if !text.isEmpty { state.failureCount += 1 }
        }
        state.waitingSince = nil
        return nil
    }

    private func recorded(_ elements: [SampledSeries]) throws(RuleFault) -> [SampledSeries] {
        guard rule.labels.count <= Self.maximumRecordedLabelCount else {
            throw RuleFault(
                message: "the rule has more than \(Self.maximumRecordedLabelCount) labels"
            )
        }
        try room.check(elements.count * LargeTexts.excess(ofRecording: rule))
        // Each series gets the rule's name and labels in addition to its own.
        let added = elements.count * rule.recordedLabels(of: .empty).key.count
        try room.memory.cover(RuleMemory.size(ofRecorded: elements.lazy.map(\.labels)) + 2 * added)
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
}
