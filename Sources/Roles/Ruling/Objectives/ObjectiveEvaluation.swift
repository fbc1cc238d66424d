internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization
internal import Traffic

/// Counts the events of a service level objective once per evaluation of its group.
///
/// A rule that reads only the objective's series gets its result from these counts, and needs no query.
final class ObjectiveEvaluation: Sendable {
    private let rules: ObjectiveRules
    private let namespace: String
    private let tenant: TenantID
    private let reader: (any TrafficReader)?
    private let known: ObjectivePast?
    /// The counts by evaluation time; a rule also asks for an earlier time if samples seem to be missing.
    private let samples = Mutex<[Int64: Result<ObjectiveSample, any Error>]>([:])
    /// The evaluation time for which the objective's burn rates and error budgets have already been written.
    ///
    /// Burn rates and error budgets come from two separate recording rules. The burn rate rule writes both in one
    /// request, and the other rule then skips its write.
    private let writtenAt = Mutex<Int64?>(nil)

    init(
        _ rules: ObjectiveRules,
        in namespace: String,
        of tenant: TenantID,
        reader: (any TrafficReader)?,
        after known: ObjectivePast?
    ) {
        self.namespace = namespace
        (self.rules, self.tenant, self.reader, self.known) = (rules, tenant, reader, known)
    }

    /// The past counts that the next evaluation can reuse.
    func past(at time: Int64) -> ObjectivePast? {
        samples.withLock { try? $0[time]?.get().past } ?? known
    }

    /// The result of an expression, derived from the counts; nil if the expression needs a query.
    func result(of expression: String, at time: Int64) async throws -> ExpressionResult? {
        guard let shortcut = rules.shortcuts[bytesOf: expression] else { return nil }
        let sample = try await sample(at: time)
        guard let elements = shortcut.elements(in: sample, at: time) else { return nil }
        var result = ExpressionResult(elements: elements, samplesRead: sample.burnRates.count)
        result.recordingWarning = sample.warning
        return result
    }

    /// Writes the results of a rule.
    ///
    /// The error budgets are written in the same request as the burn rates, because a write costs more than counting
    /// the events.
    func write(
        _ series: [SampledSeries],
        of rule: Rule,
        at time: Int64,
        with writer: any SampleWriter
    ) async throws -> SampleWriteAnswer {
        guard rule.kind == .recording else { return try await writer.write(series, of: tenant) }
        guard writtenAt.withLock({ $0 != time }) else {
            return SampleWriteAnswer(writtenCount: series.count)
        }
        guard rule.name == Objective.burnRateName else {
            return try await writer.write(series, of: tenant)
        }
        let all = try await sample(at: time).series.map {
            SampledSeries(labels: $0.labels, samples: $0.samples)
        }
        let answer = try await writer.write(all, of: tenant)
        if answer.refusedCount == 0 { writtenAt.withLock { $0 = time } }
        return answer
    }

    private func sample(at time: Int64) async throws -> ObjectiveSample {
        if let result = samples.withLock({ $0[time] }) { return try result.get() }
        guard let reader else {
            throw RuleFault(message: "this evaluator cannot count the events of objectives")
        }
        let result: Result<ObjectiveSample, any Error>
        do {
            let sample = try await reader.readTraffic(
                of: tenant,
                at: time,
                for: "objective \(rules.objective.name)"
            ) { [self] in
                try await ObjectiveSample(
                    of: rules.objective,
                    in: namespace,
                    at: time,
                    after: known,
                    from: $0
                )
            }
            result = .success(sample)
        } catch {
            result = .failure(error)
        }
        samples.withLock { samples in
            // Of the existing entries, keep only the one with the latest time. A recording rule that catches up adds an
            // entry for each missed evaluation time, and only the latest time is needed again.
            let newest = samples.keys.max()
            samples = samples.filter { $0.key == newest }
            samples[time] = result
        }
        return try result.get()
    }
}
