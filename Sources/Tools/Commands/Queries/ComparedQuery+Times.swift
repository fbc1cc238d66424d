internal import ArgumentParser
internal import PromQL
internal import QueryClient

extension ComparedQuery {
    /// The maximum number of steps, the same as for a range query in Prometheus.
    private static let maximumStepCount: Int64 = 11_000

    /// Returns the query with its tolerance set to 1e-14 if it is a bare selector; other queries are unchanged.
    ///
    /// A bare selector returns stored samples, which should be equal on both servers. The tolerance is still not 0,
    /// because the bucket bounds of histograms may differ in the last digit.
    var strictForSamples: ComparedQuery {
        var query = self
        switch try? Parser.parse(expression) {
        case .matrixSelector?, .vectorSelector?: query.tolerance = 1e-14
        default: break
        }
        return query
    }

    /// Expands a bare range selector, which is invalid as a range query, into one instant query per step.
    ///
    /// Other queries are returned unchanged.
    ///
    /// - Parameter usual: The default time, for a query that has no time of its own.
    func windows(at usual: Query.Time) throws -> [ComparedQuery] {
        guard case .matrixSelector(let selector)? = try? Parser.parse(expression),
            selector.rangeExpression == nil, selector.selector.shift.at == nil,
            selector.selector.shift.offsetExpression == nil, let steps = (time ?? usual).steps
        else { return [self] }
        guard (steps.end - steps.start) / steps.step < Self.maximumStepCount else {
            throw ValidationError(
                "\(expression) would be compared at more than \(Self.maximumStepCount) times; give a longer --step"
            )
        }
        return stride(from: steps.start, through: steps.end, by: Int(steps.step)).map { time in
            var query = ComparedQuery(expression, time: .instant(QueryTimeOptions.seconds(time)))
            query.rangeStart = time - selector.selector.shift.offset - selector.range
            return query
        }
    }
}

extension Query.Time {
    /// The range, shrunk so that its start and end are multiples of the step.
    ///
    /// VictoriaMetrics and the query frontends of Thanos and Cortex align ranges themselves, so the timestamps of an
    /// unaligned query would differ between the servers.
    var aligned: Query.Time {
        guard case .range(_, _, let text) = self, let (start, end, step) = steps, start >= 0 else {
            return self
        }
        let (first, last) = ((start + step - 1) / step * step, end / step * step)
        guard first <= last else { return self }
        return .range(
            start: QueryTimeOptions.seconds(first),
            end: QueryTimeOptions.seconds(last),
            step: text
        )
    }

    /// The start, end and step in milliseconds; nil if only the server can parse them.
    fileprivate var steps: (start: Int64, end: Int64, step: Int64)? {
        switch self {
        case .instant(let time): return time.flatMap(Self.milliseconds).map { ($0, $0, 1) }
        case .range(let start, let end, let step):
            guard let start = Self.milliseconds(start), let end = Self.milliseconds(end),
                let step = Self.milliseconds(step) ?? TimeText.duration(step), step > 0
            else { return nil }
            return (start, end, step)
        }
    }

    private static func milliseconds(_ seconds: String) -> Int64? {
        Double(seconds).flatMap { $0.magnitude < 1e12 ? Int64(($0 * 1000).rounded()) : nil }
    }
}
