package import ClusterInterface
package import MetricsModel
package import PromQL
internal import Querying
internal import Synchronization
internal import Traffic

/// Samples of one tenant in memory, which rules read and write.
package final class MemoryTenant: ExpressionEvaluator, SampleWriter {
    private let features: LanguageFeatures
    /// The default step of subqueries, in milliseconds.
    private let subqueryStep: Int64
    private let series: Mutex<[Labels: SampleColumns]>

    package init(
        _ series: [(labels: Labels, samples: SampleColumns)] = [],
        features: LanguageFeatures = .all,
        subqueryStep: Int64 = QueryParameters.standardSubqueryStep
    ) {
        self.subqueryStep = subqueryStep
        self.features = features
        self.series = Mutex(
            Dictionary(series.map { ($0.labels, $0.samples) }) { _, last in last }
        )
    }

    /// All series, sorted by labels.
    package var contents: [SampledSeries] {
        series.withLock { $0.map { SampledSeries(labels: $0.key, samples: $0.value) } }
            .sorted { $0.labels < $1.labels }
    }

    /// The time of the newest sample, which is treated as the current time.
    package var now: Int64 { series.withLock { $0.values.lazy.map(\.newest).max() ?? 0 } }

    package func evaluate(
        _ expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await query(expression, at: time).elements()
    }

    package func result(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> ExpressionResult {
        let result = try await query(expression, at: time)
        return ExpressionResult(
            elements: try result.elements(),
            samplesRead: result.statistics.samplesRead
        )
    }

    package func orderedElements(
        of expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        try await query(expression, at: time, options: .operandOrder).elements()
    }

    func query(
        _ expression: String,
        at time: Int64,
        options: EvaluationFeatures = []
    ) async throws -> QueryResult {
        let plan = try QueryPlan(
            expression: try Parser.parse(expression, features: features),
            text: expression,
            parameters: QueryParameters(
                start: time,
                end: time,
                step: 0,
                defaultSubqueryStep: subqueryStep,
                features: options
            )
        )
        return try await evaluate(plan, memory: memory)
    }

    /// Appends each sample that is newer than the newest sample of its series.
    ///
    /// An exact repeat of that newest sample counts as written. Any other sample is refused.
    package func write(
        _ written: [SampledSeries],
        of tenant: TenantID
    ) async throws -> SampleWriteAnswer {
        var answer = SampleWriteAnswer(writtenCount: 0)
        series.withLock { series in
            for one in written {
                if series[one.labels, default: SampleColumns()].add(one.samples) {
                    answer.writtenCount += 1
                } else {
                    answer.refusedCount += 1
                    answer.conflictCount += 1
                    answer.message = answer.message ?? "out of order sample"
                }
            }
        }
        return answer
    }
}

extension MemoryTenant: StalenessReader {
    package func ending(
        matching matchers: [LabelMatcher],
        of tenant: TenantID,
        reading sources: [TenantID],
        at times: ClosedRange<Int64>
    ) -> SeriesEnding {
        let start = times.lowerBound + 1 - QueryParameters.standardLookbackDelta
        let range = TimeRange(start: start, end: times.upperBound + 1)
        return contents.filter { matchers.allMatch($0.labels) }
            .map { SeriesEnding(of: $0.samples, in: range) }.max() ?? .noSample
    }
}

extension SampleColumns {
    fileprivate var newest: Int64 {
        max(timestamps.last ?? .min, histograms.timestamps.last ?? .min)
    }

    /// Appends the single sample of `other`.
    ///
    /// - Returns: Whether the sample was appended, or is identical to the newest sample.
    fileprivate mutating func add(_ other: SampleColumns) -> Bool {
        let newest = newest
        if let time = other.timestamps.first, let value = other.values.first {
            guard time > newest else {
                return timestamps.last == time && values.last?.bitPattern == value.bitPattern
            }
            append(timestamp: time, value: value)
        }
        if let time = other.histograms.timestamps.first, let value = other.histograms.values.first {
            guard time > newest else {
                return histograms.timestamps.last == time
                    && histograms.values.last?.isIdentical(to: value) == true
            }
            histograms.append(timestamp: time, value: value)
        }
        return true
    }
}
