internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Distinguishes series that have really left a rule's result from series whose samples have not arrived yet.
///
/// Prometheus has no need for this, because it scrapes. In Engram a sender may be down, or its writes may be refused.
extension RuleEvaluation {
    /// Why the result of a rule cannot be trusted to be complete.
    struct MissingSamples {
        /// The explanation for the recipients of an alert.
        var reason: String
        /// The rule's result at the time of the tenant's newest sample; nil if that is not known.
        var lastResult: [SampledSeries]?
    }

    /// How long a tenant must send no samples before its sender counts as down, in milliseconds.
    static let silence: Int64 = 30_000
    /// The maximum time for which rules wait for a sender that is down, in milliseconds.
    static let maximumSilence: Int64 = 3_600_000
    /// How long alerts wait at most for a recording rule that an outage has stopped, in milliseconds.
    ///
    /// It is longer than ``maximumSilence``, so that alerts are not resolved even if the store is down for hours.
    static let maximumRecordingGap: Int64 = 24 * 3_600_000

    /// The value that ``RuleState/gapSearchStart`` gets if this evaluation finds no missing samples.
    ///
    /// Normally this is the query time of this evaluation. During an outage the previous value is kept, because a
    /// recording rule may have stopped without affecting this rule's result yet.
    ///
    /// A tenant that rarely sends samples always appears to be in an outage, so its value would never advance. To
    /// prevent that, the value is never more than ``maximumSilence`` before the query time.
    var nextGapSearchStart: Int64 {
        guard options.mayLackRecording != nil else { return sampleTime }
        return max(gapSearchStart, sampleTime - Self.maximumSilence)
    }

    /// Checks whether samples that the rule reads are missing.
    ///
    /// Call it only if the result has changed, since it may run queries.
    ///
    /// - Parameter state: Remembers since when samples are missing.
    /// - Returns: nil if no samples are missing.
    func missingSamples(_ state: inout RuleState) async throws -> MissingSamples? {
        if let missing = try await missingOfSender() {
            // Do not advance `gapSearchStart`, so that it stays earlier than the gap in the samples. Once the sender is
            // back, this rule may be evaluated before the recording rules that it depends on have caught up. This rule
            // must still find the gap then.
            state.gapSearchStart = gapSearchStart
            return missing
        }
        // Stop waiting after `maximumRecordingGap`. Allow one more interval, because the wait cannot begin before the
        // first evaluation after `gapSearchStart`.
        guard let mayLackRecording = options.mayLackRecording,
            gapSearchStart > sampleTime - interval - Self.maximumRecordingGap,
            rule.selectedMetrics.contains(where: mayLackRecording)
        else { return nil }
        for selector in rule.selectors {
            guard let name = selector.metric, mayLackRecording(name),
                await hasStopped(selector, state)
            else { continue }
            state.gapSearchStart = gapSearchStart
            return MissingSamples(reason: "an outage has stopped the recording of \(name)")
        }
        return nil
    }

    /// Whether a selector's series have disappeared without a staleness marker since ``gapSearchStart``, and are still gone.
    private func hasStopped(_ selector: [LabelMatcher], _ state: RuleState) async -> Bool {
        guard let reader = context.evaluator as? any StalenessReader else { return false }
        func ending(since start: Int64) async throws -> SeriesEnding {
            try await reader.ending(
                matching: selector,
                of: tenant,
                reading: sources,
                at: start...sampleTime
            )
        }
        // During a store outage this read can fail although the rule's own query succeeded. In that case, treat the
        // series as stopped if that query read no samples.
        guard let current = try? await ending(since: sampleTime) else {
            return state.samplesRead == 0
        }
        guard current == .noSample else { return false }
        // Start the search earlier by a margin, which covers the time that it takes to notice an outage.
        let earlier = try? await ending(since: gapSearchStart - 2 * max(interval, Self.silence))
        return earlier == nil || earlier == .value
    }

    private func missingOfSender() async throws -> MissingSamples? {
        guard let newest = options.newestSent,
            (1..<Self.maximumSilence).contains(sampleTime - newest),
            // During a catch-up, `sampleTime` is in the past, so add the group's delay to get how long the sender has
            // really been silent. Otherwise a selector with a short range would be empty before the sender counts as
            // down.
            sampleTime + options.delay - newest >= Self.silence,
            try await hadSeries(at: newest)
        else { return nil }
        let elements = try await result(of: rule.expression, at: newest).elements
        guard !elements.isEmpty else { return nil }
        return MissingSamples(
            reason:
                "no samples of the tenant have arrived for the time after \(AlertText.time(newest))",
            lastResult: elements
        )
    }

    /// Whether any selector of the rule matches a series that is not stale at the given time.
    private func hadSeries(at time: Int64) async throws -> Bool {
        for selector in rule.selectors {
            let found = try await result(of: "count(\(selector.selectorText))", at: time)
            if !found.elements.isEmpty { return true }
        }
        return false
    }
}
