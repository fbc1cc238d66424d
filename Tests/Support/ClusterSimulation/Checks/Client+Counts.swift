internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServerAssembly

/// Queries whose counting is pushed down to ingesters, or that are split among queriers.
extension Client {
    private static let hour: Int64 = 3_600_000

    /// Counts series or samples in one of three ways, and checks the numbers.
    ///
    /// - Parameter length: The time range in seconds; two of the three queries choose their own range instead.
    func checkCounts(on querier: Endpoint<RingQuerier>, seconds length: Int64) async {
        let now = process.wallClock
        var request: QueryRequest
        var times = now - length * 1000 + 1..<now + 1
        var most = Int.max
        switch simulator.chance.index(below: 4) {
        case 0:
            request = self.request("count by (series) (simulated)", from: now, to: now)
            // The lookback is about the time between two writes, so a replica that has missed a write may find other
            // series than an up-to-date replica.
            let lookback = simulator.chance.number(in: 2000...12_000)
            request.lookbackDelta = lookback
            (times, most) = (now - lookback + 1..<now + 1, 1)
        case 1:
            // Once the run has passed midnight, this query is split by day.
            let (start, end) = (now - 72 * Self.hour, now)
            request = self.request(
                "count_over_time(simulated[1h])",
                from: start,
                to: end,
                step: Self.hour
            )
            times = start..<end + 1
        default:
            let text = "sum by (series) (count_over_time(simulated[\(length)s]))"
            request = self.request(text, from: now, to: now)
        }
        guard let (result, question) = await ask(request, querier, about: times) else { return }
        cluster.figures[.counts] += 1
        for series in 0..<Self.seriesCount {
            let counts = model.sampleCounts(series: series, for: question)
            let expected = min(counts.lowerBound, most)...min(counts.upperBound, most)
            let found = Int(Self.total(of: series, in: result))
            guard !expected.contains(found) else { continue }
            return cluster.fail(
                "\(tenant), \(request.text) through \(querier.name): series \(series) has \(found), not \(expected)"
            )
        }
    }

    private static func total(of series: Int, in result: QueryResult) -> Double {
        let values: [(labels: Labels, values: [Double])] =
            switch result.value {
            case .vector(let elements): elements.map { ($0.labels, [$0.value.float ?? 0]) }
            case .matrix(let all): all.map { ($0.labels, $0.values) }
            case .scalar, .string: []
            }
        return values.filter { $0.labels.value(of: "series") == String(series) }
            .flatMap(\.values).reduce(0, +)
    }
}
