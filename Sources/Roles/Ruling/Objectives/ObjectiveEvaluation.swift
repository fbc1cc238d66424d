internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization
internal import Traffic

/// Counts an objective once for an evaluation of its group, and answers the rules that read only its series.
final class ObjectiveEvaluation: Sendable {
    private let objective: Objective
    private let tenant: TenantID
    private let reader: (any TrafficReader)?
    private let known: ObjectivePast?
    /// A rule asks for an earlier time too if samples seem to be missing.
    private let samples = Mutex<[Int64: Result<ObjectiveSample, any Error>]>([:])

    init(
        _ objective: Objective,
        of tenant: TenantID,
        reader: (any TrafficReader)?,
        after known: ObjectivePast?
    ) {
        (self.objective, self.tenant, self.reader, self.known) = (objective, tenant, reader, known)
    }

    /// The past for the next evaluation.
    func past(at time: Int64) -> ObjectivePast? {
        samples.withLock { try? $0[time]?.get().past } ?? known
    }

    /// Returns nil unless the expression was generated for the objective; all others need the limits of a querier.
    func result(of text: String, at time: Int64) async throws -> ExpressionResult? {
        guard objective.expressions.contains(bytesOf: text) else { return nil }
        let expression = try Parser.parse(text, features: .standard)
        let plan = try QueryPlan(
            expression: expression,
            text: text,
            parameters: QueryParameters(time: time)
        )
        let sample = try await sample(at: time)
        let data = plan.selectors.map { selector in
            sample.series.filter { selector.matchers.allMatch($0.labels) }
        }
        guard case .vector(let elements) = try Evaluator.evaluate(plan, data: data).value else {
            return nil
        }
        var result = ExpressionResult(
            elements: elements.map { SampledSeries(labels: $0.labels, $0.value, at: time) },
            samplesRead: sample.series.count
        )
        result.recordingWarning = sample.warning
        return result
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
                for: "objective \(objective.name)"
            ) { [objective, known] in
                try await ObjectiveSample(of: objective, at: time, after: known, from: $0)
            }
            result = .success(sample)
        } catch {
            result = .failure(error)
        }
        samples.withLock { samples in
            // Only the newest time is needed again when a recording catches up on many.
            let newest = samples.keys.max()
            samples = samples.filter { $0.key == newest }
            samples[time] = result
        }
        return try result.get()
    }
}
