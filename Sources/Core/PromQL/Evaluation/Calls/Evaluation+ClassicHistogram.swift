internal import MetricsModel

extension Evaluation {
    /// `histogram_fraction(lower, upper, v)`.
    func histogramFraction(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let place = call.sourceRange.pointing(to: call.arguments[2])
        let lower = try scalar(call.arguments[0], grid)
        let upper = try scalar(call.arguments[1], grid)
        let groups = try classicGroups(call.arguments[2], grid, place)
        return try droppingName(
            try mapBuckets(groups, place) { buckets, _, step in
                buckets.fraction(from: lower[step], to: upper[step])
            } native: { histogram, step in
                histogram.fraction(from: lower[step], to: upper[step])
            }
        )
    }

    /// `histogram_quantile(quantile, v)`.
    func histogramQuantile(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let place = call.sourceRange.pointing(to: call.arguments[1])
        let quantile = try validQuantiles(call.arguments[0], of: call, grid)
        let groups = try classicGroups(call.arguments[1], grid, place)
        return try droppingName(try quantiles(groups, quantile, place, grid))
    }

    /// `histogram_quantiles(v, label, quantile…)`.
    func histogramQuantiles(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let place = call.sourceRange.pointing(to: call.arguments[0])
        let label = string(call.arguments[1])
        let groups = try classicGroups(call.arguments[0], grid, place)
        var result: [SeriesColumn] = []
        for parameter in call.arguments.dropFirst(2) {
            let quantile = try validQuantiles(parameter, of: call, grid)
            for column in try quantiles(groups, quantile, place, grid) {
                result += try split(column, by: quantile, into: label)
            }
        }
        return try droppingName(try merged(result))
    }

    private func validQuantiles(
        _ argument: Expression,
        of call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [Double] {
        let values = try scalar(argument, grid)
        for value in values where !Quantile.isValid(value) {
            annotations.add(.invalidQuantile(value), at: call.sourceRange.pointing(to: argument))
        }
        return values
    }

    private func quantiles(
        _ groups: [ClassicGroup],
        _ quantile: [Double],
        _ place: SourceRange,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        try mapBuckets(groups, place) { buckets, group, step in
            var fix: MonotonicityFix?
            let value = buckets.quantile(quantile[step], &fix)
            if var fix {
                fix.firstTime = grid.time(step)
                fix.lastTime = fix.firstTime
                annotations.add(
                    Annotation(.forcedMonotonicity, metricName: nameForText(group.labels)),
                    at: place,
                    fix: fix
                )
            }
            return value
        } native: { histogram, step in
            histogram.quantile(quantile[step])
        }
    }

    /// Computes one value for each group and step, either from its buckets or from its native histogram.
    private func mapBuckets(
        _ groups: [ClassicGroup],
        _ place: SourceRange,
        _ value: (_ buckets: inout ClassicBuckets, _ group: ClassicGroup, _ step: Int) -> Double,
        native: (_ histogram: Histogram, _ step: Int) -> HistogramEstimate
    ) throws(EvaluationError) -> [SeriesColumn] {
        var result: [SeriesColumn] = []
        var buckets = ClassicBuckets()
        var stop = StopCheck(control)
        for group in groups {
            try control.check()
            try budget.charge(group.steps.count)
            var builder = ColumnBuilder()
            for step in group.steps {
                try stop.count(group.buckets.count)
                buckets.removeAll()
                for (bound, column) in group.buckets {
                    let count = column.value(at: step)
                    if !count.isAbsent { buckets.append(upperBound: bound, count: count) }
                }
                guard let histogram = group.native?.histogram(at: step) else {
                    if !buckets.isEmpty { builder.append(value(&buckets, group, step), at: step) }
                    continue
                }
                let name = nameForText(group.labels)
                guard buckets.isEmpty else {
                    annotations.add(
                        Annotation(.mixedClassicAndNative, metricName: name),
                        at: place
                    )
                    continue
                }
                try stop.count(.histogram(histogram))
                let estimate = native(histogram, step)
                annotations.add(estimate.notes, metricName: name, at: place)
                builder.append(estimate.value, at: step)
            }
            if let column = builder.column(group.labels, dropsName: group.dropsName) {
                result.append(column)
            }
        }
        return result
    }

    /// The elements of an argument, grouped by all labels except `le`.
    private func classicGroups(
        _ argument: Expression,
        _ grid: StepGrid,
        _ place: SourceRange
    ) throws(EvaluationError) -> [ClassicGroup] {
        let bucketLabel = LabelNameSet(["le"])
        var position: [Labels: Int] = [:]
        var groups: [ClassicGroup] = []
        func group(_ labels: Labels, _ column: SeriesColumn) throws(EvaluationError) -> Int {
            if let index = position[labels] { return index }
            try budget.charge(0, extraSize: labels.key.count)
            position[labels] = groups.count
            groups.append(
                ClassicGroup(labels: labels, dropsName: column.dropsName, steps: column.steps)
            )
            return groups.count - 1
        }
        for column in try vector(argument, grid) {
            if column.hasHistograms {
                groups[try group(column.labels, column)].add(native: column)
                guard column.values.contains(where: { !$0.isAbsent }) else { continue }
            }
            let text = column.labels.value(of: "le") ?? ""
            guard let bound = Self.bound(text) else {
                annotations.add(
                    Annotation(
                        .badBucketLabel(ByteString(text)),
                        metricName: nameForText(column.labels)
                    ),
                    at: place
                )
                continue
            }
            let labels = column.labels.dropping(bucketLabel)
            groups[try group(labels, column)].add(column, bound: bound)
        }
        return groups
    }

    /// The metric name to show in annotations; empty unless delayed name removal is on.
    private func nameForText(_ labels: Labels) -> String { delaysNameRemoval ? labels.name : "" }

    /// Parses the value of an `le` label; nil if it is not a valid bound.
    private static func bound(_ text: String) -> Double? {
        guard let value = Double(text), !value.isNaN else { return nil }
        // An infinite bound is valid only if it is spelled out, as in `+Inf`. A number such as `1e999`, which merely
        // overflows a float, is not valid.
        let isNamed = text.utf8.contains { $0 == UInt8(ascii: "n") || $0 == UInt8(ascii: "N") }
        return value.isInfinite && !isNamed ? nil : value
    }

    /// Splits a column into one column per distinct quantile, with that quantile as a label.
    ///
    /// The quantile argument can differ from step to step.
    private func split(
        _ column: SeriesColumn,
        by quantile: [Double],
        into label: String
    ) throws(EvaluationError) -> [SeriesColumn] {
        var steps: [UInt64: [Int]] = [:]
        for step in column.steps { steps[quantile[step].bitPattern, default: []].append(step) }
        var parts: [SeriesColumn] = []
        var stop = StopCheck(control)
        for (bits, own) in steps.sorted(by: { $0.key < $1.key }) {
            var builder = ColumnBuilder()
            for step in own {
                if let value = column.sample(at: step) { builder.append(value, at: step) }
            }
            try stop.count(builder.values.count + EvaluationControl.labelWeight)
            let text = FloatText.openMetrics(Double(bitPattern: bits))
            let labels = column.labels.setting(label, to: text)
            guard let part = builder.column(labels, dropsName: column.dropsName) else { continue }
            try budget.charge(part)
            parts.append(part)
        }
        return parts
    }
}

/// The buckets of one classic histogram at all steps.
private struct ClassicGroup {
    let labels: Labels
    var dropsName: Bool
    var steps: Range<Int>
    var buckets: [(upperBound: Double, counts: SeriesColumn)] = []
    /// The native histogram with the same labels.
    var native: SeriesColumn?

    init(labels: Labels, dropsName: Bool, steps: Range<Int>) {
        self.labels = labels
        self.dropsName = dropsName
        self.steps = steps
    }

    mutating func add(_ column: SeriesColumn, bound: Double) {
        buckets.append((bound, column))
        extend(with: column)
    }

    mutating func add(native column: SeriesColumn) {
        native = column
        extend(with: column)
    }

    private mutating func extend(with column: SeriesColumn) {
        dropsName = dropsName || column.dropsName
        steps =
            min(
                steps.lowerBound,
                column.steps.lowerBound
            )..<max(steps.upperBound, column.steps.upperBound)
    }
}
