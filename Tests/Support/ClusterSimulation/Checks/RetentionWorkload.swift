internal import MetricsModel

/// A tenant with retention rules, whose samples are about a day old and expire during the run.
///
/// Series 0 is kept for a day, and series 1 for ever. Series 2 gets a rule by mistake, and that rule is removed before
/// compaction applies it.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class RetentionWorkload: @unchecked Sendable {
    let client: Client
    private var cluster: SimulatedCluster { client.cluster }
    private var simulator: Simulator { client.simulator }

    /// The period of the rules in milliseconds, which is the shortest that limits allow.
    private static let period: Int64 = 86_400_000
    /// An upper bound on the error of a querier's clock, in microseconds.
    private static let clockTolerance: Int64 = 5_000_000

    init(in cluster: SimulatedCluster) {
        client = Client(tenant: (try? TenantID("retained")) ?? .anonymous, number: 0, in: cluster)
        client.lateness = Self.period
        setRules(for: [0])
    }

    func start() {
        client.process.repeatedly(every: 30_000...60_000) { [self] in
            guard cluster.isStorm else { return }
            await write(expiringIn: simulator.chance.seconds(-200...200))
            if await query() { cluster.figures[.retentionHides] += 1 }
        }
        simulator.after(simulator.chance.seconds(300...650)) { [self] in
            client.uncheckedSeries = 2
            setRules(for: [0, 2])
            simulator.after(.seconds(100)) { [self] in setRules(for: [0]) }
        }
    }

    /// Removes all rules, and checks that expired samples of series 0 do not return and the other series are complete.
    func checkRemoval() {
        setRules(for: [])
        cluster.run(forSeconds: 20)
        client.uncheckedSeries = nil
        let isAnswered = cluster.perform(withinSeconds: 90, query)
        guard cluster.failures.isEmpty else { return }
        cluster.figures[.retentionRemoves] += 1
        if isAnswered != true { cluster.fail("no query of \(client.tenant) is answered") }
    }

    /// Replaces the tenant's retention rules with rules that keep each of `series` for a day.
    ///
    /// Compaction applies the new rules only after ten minutes.
    func setRules(for series: [Int]) {
        client.process.note("series \(series) are kept for a day")
        let rules = series.map { #"{"selector": "{series='\#($0)'}", "period": "24h"}"# }.joined(
            separator: ","
        )
        cluster.database.setLimits(
            #"{"lateWindow": "48h", "retentionChangeDelay": "10m", "retentionRules": [\#(rules)]}"#,
            of: client.tenant
        )
    }

    /// Writes a sample of each series.
    func write(expiringIn life: Duration) async {
        let time = simulator.wallClock + life.microseconds / 1000 - Self.period
        let expiry = simulator.now + life.microseconds
        client.model.noteSent(0, time, 1)
        client.model.noteDeletion(0, time..<time + 1, askedAt: expiry - Self.clockTolerance)
        client.model.noteDeleted(0, time..<time + 1, at: expiry + Self.clockTolerance)
        _ = await client.write(
            (0...2).map { Client.Sample(series: $0, timestamp: time, value: 1) },
            tries: 3
        )
    }

    @Sendable private func query() async -> Bool { await client.query(seconds: 100_000) }
}
