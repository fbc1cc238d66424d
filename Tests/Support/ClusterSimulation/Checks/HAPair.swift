internal import ClusterInterface
internal import Distribution
internal import MetricsModel
internal import PromQL
internal import TestSupport

/// Two Prometheus servers that scrape the same series, and the checks of HA deduplication.
///
/// Queries must always return the samples that a distributor has reported as stored, and the samples of both HA
/// replicas must form one series. Without faults, a failover must leave no gap, and no period with samples from both
/// replicas.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class HAPair: @unchecked Sendable {
    private struct Replica {
        var isRunning = true
        /// The times of all scrapes, in milliseconds since the Unix epoch.
        var scrapes: [Int64] = []
        /// The number of scrapes that a distributor has answered.
        var sentCount = 0
    }

    private let client: Client
    private var replicas = [Replica(), Replica()]
    private var cluster: SimulatedCluster { client.cluster }
    private var process: SimulatedProcess { client.process }

    /// The scrape interval in milliseconds.
    private static let interval: Int64 = 15_000

    init(in cluster: SimulatedCluster) {
        client = Client(tenant: (try? TenantID("replicated")) ?? .anonymous, number: 0, in: cluster)
        cluster.database.setLimits(#"{"accept_ha_samples": true}"#, of: client.tenant)
    }

    func start() {
        for number in replicas.indices {
            cluster.simulator.after(.seconds(25 + 6 * number)) { [self] in
                process.repeatedly(every: Self.interval...Self.interval) { [self] in scrape(number)
                }
                process.repeatedly(every: 2000...4000) { [self] in await send(number) }
            }
        }
        process.repeatedly(every: 40_000...120_000) { [self] in
            guard cluster.isStorm else { return }
            let stopped = cluster.simulator.chance.index(below: 3)
            for number in replicas.indices { replicas[number].isRunning = number != stopped }
            if await client.query() { cluster.figures[.haSamples] += 1 }
        }
    }

    /// Stops the elected replica while no faults occur, and checks that the other replica takes over without a gap.
    ///
    /// The other replica is stopped too, before the samples are queried.
    func checkFailover() {
        defer { client.stop() }
        for number in replicas.indices { replicas[number].isRunning = true }
        cluster.run(forSeconds: 60)
        let start = process.wallClock
        cluster.run(forSeconds: 60)
        guard
            let elected = cluster.database.elections.rows.first.flatMap({ Int($0.change.replica) })
        else { return cluster.fail("no HA replica is elected") }
        process.note("the elected replica \(elected) stops")
        replicas[elected].isRunning = false
        cluster.run(forSeconds: 90)
        replicas[1 - elected].isRunning = false
        cluster.run(forSeconds: 10)

        let before = replicas[elected].scrapes.filter { $0 > start }
        let expected = before + replicas[1 - elected].scrapes.filter { $0 > before.last ?? start }
        let found = cluster.series("simulated[\(process.wallClock - start)ms]", of: client)?.map(
            \.timestamps
        )
        guard cluster.failures.isEmpty else { return }
        cluster.figures[.haFailover] += 1
        if found != [expected] {
            cluster.fail("after an HA failover the samples are \(found ?? []), not \(expected)")
        }
    }

    private func scrape(_ number: Int) {
        guard replicas[number].isRunning else { return }
        replicas[number].scrapes.append(process.wallClock)
        client.model.noteSent(0, process.wallClock, Double(number))
    }

    /// Sends the scrapes in order, until one fails.
    private func send(_ number: Int) async {
        for time in replicas[number].scrapes.dropFirst(replicas[number].sentCount) {
            var writer = WireWriter()
            writer.series(
                [
                    ("__name__", "simulated"), ("__replica__", "\(number)"), ("cluster", "eu"),
                    ("series", "0"),
                ],
                [(time, Double(number))]
            )
            let target = cluster.anyDistributor()
            guard
                let outcome = try? await cluster.push(
                    writer.compressed,
                    of: client.tenant,
                    from: process,
                    to: target
                )
            else { return }
            replicas[number].sentCount += 1
            let isStored = outcome.samplesWritten > 0 && !outcome.isDeduplicated
            if isStored { client.model.noteAcknowledged(0, time, at: cluster.simulator.now) }
            process.note(
                "\(target.name) \(isStored ? "stores" : "drops") \(time) of replica \(number)"
            )
        }
    }
}
