import MetricsModel
import PromQL
import QueryFuzzing
import TestSupport
import Testing

/// Evaluates random queries once for all steps and once in parts.
///
/// Queriers cache the results of parts, so each step must have the same bits whatever the other steps are.
@Suite struct StepIndependenceTests {
    @Test func `a step has the same bits whatever the other steps are`() throws {
        let settings = FuzzSettings.current(seed: 5)
        var random = SeededGenerator(seed: settings.seed)
        var drawing = DataSetGenerator(random: SeededGenerator(seed: random.next()))
        let series = Self.series(drawing.dataSet(), &random)
        var generator = ExpressionGenerator(
            .everything,
            random: SeededGenerator(seed: random.next())
        )
        var compared = 0
        let total = settings.run("steps", cases: 300) { _ in
            let text = generator.query(isInstant: false).text
            let step = Int64.random(in: 10...200, using: &random) * 1000
            let start = Int64.random(in: 600_000...1_500_000, using: &random) / step * step
            let count = Int64.random(in: 4...30, using: &random)
            let border = start + Int64.random(in: 1..<count, using: &random) * step
            let end = start + count * step
            guard let whole = Self.plan(text, start, end, step),
                whole.isDivisible, let first = try? whole.part(start...border - 1),
                let second = try? whole.part(border...end),
                let expected = Self.points(whole, series)
            else { return true }
            compared += 1
            let found = Self.points(first, series)?
                .merging(Self.points(second, series) ?? [:]) { $0 + $1 }
            let isSame = found == expected
            #expect(isSame, "\(text) from \(start) to \(end), step \(step), border \(border)")
            return true
        }
        #expect(compared * 3 > total, "only \(compared) of \(total) queries were compared")
    }

    private static func plan(
        _ text: String,
        _ start: Int64,
        _ end: Int64,
        _ step: Int64
    ) -> QueryPlan? {
        guard let expression = try? Parser.parse(text, features: .all) else { return nil }
        return try? QueryPlan(
            expression: expression,
            text: text,
            parameters: QueryParameters(start: start, end: end, step: step)
        )
    }

    /// Time and bits of each value, by labels; nil if the query fails.
    private static func points(
        _ plan: QueryPlan,
        _ series: [SeriesSamples]
    ) -> [Labels: [String]]? {
        let sources = plan.selectors.map { HashedSeries(series, $0) }
        guard let result = try? Evaluator.evaluate(plan, sources: sources),
            case .matrix(let found) = result.value
        else { return nil }
        return Dictionary(
            uniqueKeysWithValues: found.map { one in
                (one.labels, zip(one.timestamps, one.values).map { "\($0) \($1.bitPattern)" })
            }
        )
    }

    /// Returns three copies of each series.
    ///
    /// Each copy omits a random number of leading samples. Its values are multiplied by a random factor, so that sums
    /// have rounding errors.
    private static func series(
        _ data: DataSet,
        _ random: inout SeededGenerator
    ) -> [SeriesSamples] {
        (0..<3).flatMap { copy in
            data.series.map { series in
                let times = series.samples.timestamps
                let first = Int.random(in: 0..<max(1, times.count / 2), using: &random)
                let scale = Double.random(in: 0.001...1000, using: &random)
                return SeriesSamples(
                    labels: series.labels.setting("copy", to: "\(copy)"),
                    timestamps: Array(times[first...]),
                    values: series.samples.values[first...].map {
                        StaleMarker.isMarker($0) ? $0 : $0 * scale
                    }
                )
            }
        }
    }
}

/// The series of a selector with samples in its range, sorted as a querier sorts them.
private struct HashedSeries: SeriesSource {
    private let series: [(fingerprint: Fingerprint, samples: SeriesSamples)]

    init(_ all: [SeriesSamples], _ selector: PlannedSelector) {
        let seed = TenantSeed(.anonymous)
        series = all.filter { series in
            selector.matchers.allMatch(series.labels)
                && series.samples.timestamps.contains(where: selector.range.contains)
        }.map { (Fingerprint(seed: seed, labels: $0.labels), $0) }
            .sorted { $0.fingerprint < $1.fingerprint }
    }

    var count: Int { series.count }

    func labels(at index: Int) -> Labels { series[index].samples.labels }

    func place(at index: Int) -> UInt64 { series[index].fingerprint.high }

    func read(_ index: Int, into columns: inout SampleColumns) {
        columns = series[index].samples.samples
    }
}
