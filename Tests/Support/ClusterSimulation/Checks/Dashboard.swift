internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServerAssembly

/// Sends range queries of one tenant with and without the results cache, and compares the answers.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class Dashboard: @unchecked Sendable {
    private let client: Client
    private let cluster: SimulatedCluster
    private let process: SimulatedProcess
    private var simulator: Simulator { cluster.simulator }

    /// The step and the window of the query in milliseconds, so that each sample counts at exactly one step.
    private static let step: Int64 = 60_000
    /// The offset of the query in milliseconds.
    ///
    /// Without it, each cache entry would end at a time for which new samples still arrive.
    private static let offset: Int64 = 1000
    /// Values are whole numbers, so their sums are exact.
    private static let query = "sum_over_time(simulated[\(step)ms] offset \(offset)ms)"
    /// The lengths of the query range in hours; the results cache uses longer pieces for the longer range.
    private static let zooms: [Int64] = [1, 1, 1, 3]

    init(of client: Client, in cluster: SimulatedCluster) {
        self.client = client
        self.cluster = cluster
        process = SimulatedProcess("dashboard", clockError: 0, in: cluster.simulator)
    }

    func start() {
        process.repeatedly(every: 5000...15_000) { [self] in
            await refresh()
            // After the faults, only flushes, merges and deletions change the samples.
            if !cluster.isStorm { try? await process.sleep(.seconds(30)) }
        }
    }

    private func refresh() async {
        let querier = cluster.anyQuerier()
        let hours = Self.zooms[simulator.chance.index(below: Self.zooms.count)]
        let end = process.wallClock / Self.step * Self.step
        var request = QueryRequest(
            tenants: TenantSet(client.tenant),
            text: Self.query,
            start: end - hours * 3_600_000,
            end: end,
            step: Self.step,
            features: .standard
        )
        // The first query fills the cache. During the pause, samples may be written or deleted, which the cached answer
        // must then reflect.
        guard await answer(to: request, from: querier) != nil,
            (try? await process.sleep(simulator.chance.seconds(0...15))) != nil
        else { return }
        let start = simulator.now
        guard let cached = await answer(to: request, from: querier) else { return }
        request.usesKeptResults = false
        guard let computed = await answer(to: request, from: querier), !cluster.hasUnseenDamage
        else { return }
        if cached.statistics.totalQueryableSamples < computed.statistics.totalQueryableSamples {
            cluster.figures[.resultsCache] += 1
        }
        for series in 0..<Client.seriesCount {
            guard let text = difference(cached, computed, series: series, since: start) else {
                continue
            }
            return cluster.fail(
                "\(client.tenant), range query of \(hours) h through \(querier.name): series \(series) \(text)"
            )
        }
        process.note("range query of \(hours) h through \(querier.name) is answered")
    }

    /// Nil if the query fails, or if a warning says that the answer may lack something.
    ///
    /// Data loss warnings are accepted once the cluster has recovered, because all results then lack the same samples.
    private func answer(
        to request: QueryRequest,
        from querier: Endpoint<RingQuerier>
    ) async -> QueryResult? {
        let result = try? await cluster.query(request, from: process, to: querier)
        return result?.warnings.allSatisfy {
            $0.hasPrefix("data loss") && cluster.figures[.recovery] > 0
        } == true
            ? result : nil
    }

    /// What is wrong with one series of the cached answer; nil if nothing is.
    ///
    /// - Parameter start: When the query that returned `cached` began; the query for `computed` followed it.
    private func difference(
        _ cached: QueryResult,
        _ computed: QueryResult,
        series: Int,
        since start: Int64
    ) -> String? {
        let found = Self.points(of: series, in: cached)
        let expected = Self.points(of: series, in: computed)
        guard zip(found, found.dropFirst()).allSatisfy({ $0.time < $1.time }) else {
            return "has steps twice or out of order"
        }
        let open = openSteps(of: series, since: start)
        for time in Set((found + expected).map(\.time)).subtracting(open).sorted() {
            let values = [found, expected].map { points in
                points.first { $0.time == time }.map { "\($0.value)" } ?? "nothing"
            }
            if values[0] != values[1] {
                return
                    "has \(values[0]) at \(time) with the results cache, and \(values[1]) without it"
            }
        }
        return nil
    }

    /// The steps at which two correct results may differ, because a write or a deletion was unfinished at `start`.
    private func openSteps(of series: Int, since start: Int64) -> [Int64] {
        client.model.series[series].compactMap { timestamp, sample in
            let settledAt = sample.deletionAskedAt == nil ? sample.acknowledgedAt : sample.deletedAt
            guard max(settledAt ?? .max, sample.secondValueUntil ?? .min) > start else {
                return nil
            }
            return (timestamp + Self.offset + Self.step - 1) / Self.step * Self.step
        }
    }

    private static func points(
        of series: Int,
        in result: QueryResult
    ) -> [(time: Int64, value: Double)] {
        guard case .matrix(let all) = result.value else { return [] }
        return all.filter { $0.labels.value(of: "series") == String(series) }
            .flatMap { zip($0.timestamps, $0.values).map { (time: $0, value: $1) } }
    }
}
