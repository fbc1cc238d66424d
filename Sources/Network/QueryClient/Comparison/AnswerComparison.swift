internal import MetricsModel

/// Compares the labels, times and values in two servers' responses to one query, ignoring the order of the series.
struct AnswerComparison {
    /// Two values are equal if they differ by at most this fraction of the larger one.
    var tolerance = 1e-6
    /// Labels that only one of the servers has, such as the external labels of Prometheus.
    var ignoredLabels: [String] = []
    /// Points up to this time, in milliseconds, are not compared.
    var rangeStart: Int64?

    /// The maximum number of differences that are described.
    private static let maximumDifferences = 3

    /// Returns descriptions of the differences; empty if the responses agree.
    ///
    /// The descriptions call the first server A and the second server B.
    func differences(_ first: QueryAnswer, _ second: QueryAnswer) -> [String] {
        switch (first.data?.result, second.data?.result) {
        case (let first?, let second?): return differences(first, second)
        case (nil, nil):
            // Both servers have failed. Compare only the error types, because the wording of error messages differs
            // between servers.
            let kinds = [first, second].map { $0.errorType ?? "error" }
            return kinds[0] == kinds[1] ? [] : ["A fails with \(kinds[0]), B with \(kinds[1])"]
        case (nil, _): return ["only A fails: \(first.error ?? "no data")"]
        case (_, nil): return ["only B fails: \(second.error ?? "no data")"]
        }
    }

    /// Whether a response has something to compare.
    func hasValues(_ answer: QueryAnswer) -> Bool {
        answer.data.map { series(of: $0.result)?.isEmpty != true } ?? false
    }

    private func differences(
        _ first: QueryAnswer.Result,
        _ second: QueryAnswer.Result
    ) -> [String] {
        guard let one = series(of: first), let other = series(of: second) else {
            return ["some series differ only in labels that are ignored"]
        }
        var found: [String] = []
        var left = 0
        for name in Set(one.keys).union(other.keys).sorted() {
            guard let difference = difference(one[name], other[name]) else { continue }
            if found.count < Self.maximumDifferences {
                found.append("\(name): \(difference)")
            } else {
                left += 1
            }
        }
        return left > 0 ? found + ["and \(left) more series"] : found
    }

    private func difference(_ first: [Point]?, _ second: [Point]?) -> String? {
        guard let first else { return "only in B" }
        guard let second else { return "only in A" }
        let (times, others) = (Set(first.map(\.time)), Set(second.map(\.time)))
        if times != others {
            let onlyFirst = times.subtracting(others).min().map { "A has a value at \($0 / 1000)" }
            let onlySecond = others.subtracting(times).min().map { "B has one at \($0 / 1000)" }
            return [onlyFirst, onlySecond].compactMap(\.self).joined(separator: ", ")
                + ", where the other has none"
        }
        let wrong = zip(first, second).filter { !areEqual($0.value, $1.value) }
        guard let (a, b) = wrong.first else { return nil }
        let count = first.count > 1 ? "\(wrong.count) of \(first.count) values differ, first " : ""
        return "\(count)at \(a.time / 1000): \(a.value) in A, \(b.value) in B"
    }

    /// One sample; for a histogram, `value` lists all the numbers of the histogram.
    private struct Point {
        /// Milliseconds since the Unix epoch.
        var time: Int64
        var value: String
    }

    private func areEqual(_ first: String, _ second: String) -> Bool {
        if first.hasSameBytes(as: second) { return true }
        let (numbers, others) = (first.split(separator: " "), second.split(separator: " "))
        return numbers.count == others.count
            && zip(numbers, others).allSatisfy { one, other in
                guard let one = Double(one), let other = Double(other) else {
                    return one.utf8.elementsEqual(other.utf8)
                }
                // With infinite values the difference is NaN or infinite, so the tolerance must not apply.
                return one == other || one.isNaN && other.isNaN
                    || (one - other).isFinite
                        && abs(one - other) <= tolerance * max(abs(one), abs(other))
            }
    }

    /// Returns the points of each series in time order, keyed by the series' labels; nil if two series have the same
    /// labels.
    private func series(of result: QueryAnswer.Result) -> [ByteString: [Point]]? {
        let series: [(Labels, [Point])] =
            switch result {
            case .none: []
            case .single(let point): [([:], [Self.point(point)])]
            case .vector(let elements):
                elements.map { element in
                    (
                        element.metric.labels,
                        [element.value.map(Self.point), element.histogram.map(Self.point)]
                            .compactMap(\.self)
                    )
                }
            case .matrix(let series):
                series.map { series in
                    (
                        series.metric.labels,
                        ((series.values ?? []).map(Self.point)
                            + (series.histograms ?? []).map(Self.point))
                            .sorted { $0.time < $1.time }
                    )
                }
            }
        var named: [ByteString: [Point]] = [:]
        let ignored = LabelNameSet(ignoredLabels)
        for (labels, all) in series {
            let points = all.filter { point in rangeStart.map { point.time > $0 } ?? true }
            guard !points.isEmpty || all.isEmpty else { continue }
            let name = ByteString(TerminalAnswer.labels(labels.dropping(ignored)))
            guard named.updateValue(points, forKey: name) == nil else { return nil }
        }
        return named
    }

    private static func point(_ point: QueryAnswer.FloatPoint) -> Point {
        Point(time: milliseconds(point.time), value: point.text)
    }

    private static func point(_ point: QueryAnswer.HistogramPoint) -> Point {
        let buckets = (point.buckets ?? []).flatMap { [$0.lower, $0.upper, $0.count] }
        return Point(
            time: milliseconds(point.time),
            value: ([point.count, point.sum] + buckets).joined(separator: " ")
        )
    }

    private static func milliseconds(_ seconds: Double) -> Int64 {
        Int64(exactly: (seconds * 1000).rounded()) ?? 0
    }
}
