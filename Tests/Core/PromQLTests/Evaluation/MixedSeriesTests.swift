import MetricsModel
import TestSupport
import Testing

@testable import PromQL

/// Series with floats and histograms, compared with simple models.
@Suite struct MixedSeriesTests {
    private static let minute: Int64 = 60_000

    // MARK: changes, resets

    @Test(arguments: Effort.seeds(1...150 as ClosedRange<UInt64>))
    func `changes and resets count the neighbours in each window`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let points = (0..<15 as Range<Int64>).compactMap { minute in
            Int.random(in: 0..<8, using: &random) == 0
                ? nil : (time: minute * Self.minute, value: Self.sample(&random))
        }
        let range = Int64.random(in: 1...6, using: &random) * Self.minute
        let isAnchored = Bool.random(using: &random)
        let functions: [(String, (SampleValue, SampleValue) -> Bool)] = [
            ("changes", Self.isChange), ("resets", Self.isReset),
        ]
        for (name, isCounted) in functions {
            let text = "\(name)(m[\(range)ms]\(isAnchored ? " anchored" : ""))"
            let parameters = QueryParameters(
                start: 0,
                end: 20 * Self.minute,
                step: Self.minute,
                lookbackDelta: 3 * Self.minute
            )
            let result = try Self.evaluate(text, parameters, [Self.series("m", points)])
            let expected = (0...20 as ClosedRange<Int64>).compactMap { step -> String? in
                let end = step * Self.minute
                var window = points.filter { $0.time > end - range && $0.time <= end }
                if isAnchored, !window.isEmpty {
                    let before = points.last {
                        $0.time <= end - range && $0.time > end - range - 3 * Self.minute
                    }
                    if let before { window.insert(before, at: 0) }
                }
                guard !window.isEmpty else { return nil }
                let count = zip(window, window.dropFirst()).count {
                    isCounted($0.value, $1.value)
                }
                return "\(end): \(Double(count))"
            }
            guard case .matrix(let series) = result.value else {
                Issue.record("not a matrix: \(result.value)")
                return
            }
            let found = series.flatMap { zip($0.timestamps, $0.values).map { "\($0): \($1)" } }
            #expect(found == expected, "\(text) of \(points)")
        }
    }

    private static func sample(_ random: inout SeededGenerator) -> SampleValue {
        let count = Double.random(in: 1...3, using: &random).rounded()
        guard Bool.random(using: &random) else { return .float(count) }
        return .histogram(Sample.exponential(sum: count, count: count, [count]))
    }

    private static func isChange(_ older: SampleValue, _ newer: SampleValue) -> Bool {
        older != newer
    }

    private static func isReset(_ older: SampleValue, _ newer: SampleValue) -> Bool {
        switch (older, newer) {
        case (.float(let older), .float(let newer)): newer < older
        case (.histogram(let older), .histogram(let newer)): newer.isReset(after: older)
        default: true
        }
    }

    // MARK: Annotations of aggregations

    @Test(arguments: Effort.seeds(1...300 as ClosedRange<UInt64>))
    func `annotations of a sum depend on the order of labels only`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        let values = (0..<Int.random(in: 2...5, using: &random)).map { _ in
            Self.kinds.randomElement(using: &random) ?? .float(1)
        }
        let series = values.enumerated().map { index, value in
            Self.series("m\(index)", [(time: 0, value: value)])
        }
        let expected = Self.annotations(ofSum: values)
        for name in ["sum", "avg"] {
            let text = "\(name)({__name__=~\"m.*\"})"
            let result = try Self.evaluate(
                text,
                QueryParameters(time: 0),
                series.shuffled(using: &random)
            )
            #expect(
                Set(result.warnings + result.infos)
                    == Set(expected.map { "\($0.text) (1:5)" }),
                "\(text) of \(values)"
            )
        }
    }

    private static var kinds: [SampleValue] {
        [
            .float(1), .histogram(Sample.exponential(sum: 1, count: 1, [1])),
            .histogram(Sample.custom([1, 2], [1], sum: 1, count: 1)),
            .histogram(Sample.custom([1, 3], [1], sum: 1, count: 1)),
        ]
    }

    /// Adds the values one by one, as Prometheus does.
    private static func annotations(ofSum values: [SampleValue]) -> [Annotation] {
        let hasHistogram = values.contains { $0.float == nil }
        guard case .histogram(let first) = values[0] else {
            return hasHistogram ? [Annotation(.mixedKindsInAggregation)] : []
        }
        var annotations: Set<Annotation> = []
        for (index, value) in values.enumerated() {
            switch value {
            case .float: annotations.insert(Annotation(.mixedKindsInAggregation))
            case .histogram(let histogram):
                guard histogram.usesCustomBounds == first.usesCustomBounds else {
                    annotations.insert(Annotation(.mixedSchemas, metricName: "m\(index)"))
                    return Array(annotations)
                }
                if histogram.customBounds != first.customBounds {
                    annotations.insert(Annotation(.reconciledBounds(in: "aggregation")))
                }
            }
        }
        return Array(annotations)
    }

    @Test func `an annotation that names no metric is the same for all metrics`() {
        let notes: HistogramNotes = [.boundsReconciledInAddition, .conflictingResetsInSubtraction]
        #expect(notes.annotations(metricName: "a") == notes.annotations(metricName: "b"))
    }

    // MARK: Helpers

    private static func series(
        _ name: String,
        _ points: [(time: Int64, value: SampleValue)]
    ) -> SeriesSamples {
        var samples = SampleColumns()
        for (time, value) in points {
            switch value {
            case .float(let value):
                samples.timestamps.append(time)
                samples.values.append(value)
            case .histogram(let value):
                samples.histograms.timestamps.append(time)
                samples.histograms.values.append(value)
            }
        }
        return SeriesSamples(labels: ["__name__": name], samples: samples)
    }

    private static func evaluate(
        _ text: String,
        _ parameters: QueryParameters,
        _ series: [SeriesSamples]
    ) throws -> QueryResult {
        let plan = try QueryPlan(
            expression: try Parser.parse(text, features: .all),
            text: text,
            parameters: parameters
        )
        return try Evaluator.evaluate(plan, data: [series])
    }
}
