import Assembly
import ClusterInterface
import Ingestion
import MetricsModel
import Testing

@testable import ClusterSimulation

/// A cluster on virtual time for one test, with a tenant that writes and queries all the time.
///
/// Nothing fails unless the test's script, called `story`, makes it fail. Every query result is compared with the
/// samples that were acknowledged.
struct Scenario {
    let cluster: SimulatedCluster
    /// The process that sends the writes of the tenant.
    let writer: SimulatedProcess

    var client: Client { cluster.clients[0] }
    /// The ingesters; the first three are in three different zones, and so are the next three.
    var ingesters: [IngesterMachine] { cluster.machines }
    var database: SimulatedDatabase { cluster.database }
    var ring: [String] { database.members.keys.sorted() }

    /// Starts a cluster, plays the story, and checks that every querier then returns all samples.
    ///
    /// - Parameter webhook: If there is one, the queriers evaluate rules.
    static func play(
        ingestersPerZone: Int = 1,
        hasBucket: Bool = false,
        webhook: Webhook? = nil,
        settings adjust: @escaping @Sendable (inout RoleSettings) -> Void = { _ in },
        at place: SourceLocation = #_sourceLocation,
        _ story: (Scenario) throws -> Void
    ) throws {
        var settings = SimulationSettings()
        (settings.faults, settings.keepsWholeTrace, settings.adjust) = ([], true, adjust)
        (settings.ingestersPerZone, settings.hasBucket) = (ingestersPerZone, hasBucket)
        settings.hasRules = webhook != nil
        let cluster = SimulatedCluster(seed: 0, settings: settings)
        let writer = SimulatedProcess("writer", clockError: 0, in: cluster.simulator)
        let scenario = Scenario(cluster: cluster, writer: writer)
        defer { _ = cluster.end(scene: "") }
        cluster.ruleSetup = webhook?.setup
        cluster.startServers()
        try scenario.waitUntilReady(at: place)
        scenario.startLoad()
        scenario.wait(10)
        try story(scenario)
        try scenario.expectAllSamples(at: place)
    }

    private func startLoad() {
        writer.repeatedly(every: 1500...2500) { [client] in _ = await client.write(tries: 1) }
        client.process.repeatedly(every: 3000...5000) { [client] in _ = await client.query() }
    }

    // MARK: Time

    func wait(_ seconds: Int64) { cluster.run(forSeconds: seconds) }

    func wait(
        atMost seconds: Int = 120,
        at place: SourceLocation = #_sourceLocation,
        until isDone: () -> Bool
    ) throws {
        for _ in 0..<seconds where !isDone() { wait(1) }
        try require(isDone(), "the condition does not hold after \(seconds) s", at: place)
    }

    /// Waits until every server that runs is ready.
    func waitUntilReady(at place: SourceLocation = #_sourceLocation) throws {
        try wait(at: place) {
            cluster.servers.values.allSatisfy { $0.isReady || !$0.process.isAlive }
        }
    }

    // MARK: Actions

    /// Sends one write, and returns whether it is acknowledged.
    func write(as other: Client? = nil) -> Bool {
        succeeds { [client] in await (other ?? client).write(tries: 1) }
    }

    func cutFromDatabase(_ processes: [String]) {
        for name in processes { cluster.network.cut(from: name, to: "database", true) }
    }

    /// Queries the last `seconds` seconds through each running querier, and returns whether each query succeeded.
    func query(last seconds: Int64 = 36_000, as other: Client? = nil) -> [Bool] {
        cluster.queriers.filter { $0.process != nil }.map { querier in
            succeeds { [client] in await (other ?? client).query(to: querier, seconds: seconds) }
        }
    }

    /// Flushes all ingesters that run, and returns whether they have stored everything.
    func flush() -> Bool {
        ingesters.compactMap(\.ingester).allSatisfy { ingester in
            succeeds { await ingester.flushAll().failures.isEmpty }
        }
    }

    /// Stops an ingester gracefully, starts it again, and waits until it is ready.
    func restart(_ ingester: IngesterMachine, at place: SourceLocation = #_sourceLocation) throws {
        ingester.terminate()
        try wait(at: place) { !ingester.isRunning }
        try require(ingester.server?.failure == nil, "the stop failed", at: place)
        ingester.start()
        try wait(at: place) { ingester.isReady }
    }

    /// Adds an ingester to each zone, and lets only these take samples for a while.
    func scaleUp() throws -> [IngesterMachine] {
        let (first, newcomers) = (ingesters, (0..<3).map { _ in cluster.addMachine() })
        for newcomer in newcomers { newcomer.start() }
        try waitUntilReady()
        for ingester in first { ingester.setReadOnly(true) }
        wait(20)
        for ingester in first { ingester.setReadOnly(false) }
        wait(10)
        return newcomers
    }

    func succeeds(_ action: @escaping @Sendable () async -> Bool) -> Bool {
        cluster.perform(withinSeconds: 90, action) == true
    }

    // MARK: Observations

    /// The number of lines with this text in the logs of all processes.
    func logged(_ text: String) -> Int { cluster.simulator.trace.lines.count { $0.contains(text) } }

    /// The ingesters that take samples of the tenant in the next ten seconds.
    func writtenIngesters() -> [IngesterMachine] {
        let start = cluster.simulator.wallClock
        wait(10)
        return ingesters.filter {
            $0.ingester?.newestTimes.contains { $0 == client.tenant && $1 > start } == true
        }
    }

    /// Plays a part of the story in which every write and every query has to succeed.
    func withoutFailures(
        at place: SourceLocation = #_sourceLocation,
        _ part: () throws -> Void
    ) throws {
        let before = cluster.figures
        try part()
        wait(5)
        let after = cluster.figures
        try require(after.writesFailed == before.writesFailed, "a write failed", at: place)
        try require(after.queriesFailed == before.queriesFailed, "a query failed", at: place)
        try require(
            after.writesAcknowledged > before.writesAcknowledged,
            "nothing was written",
            at: place
        )
    }

    func expectAllSamples(at place: SourceLocation = #_sourceLocation) throws {
        try require(Set(query()) == [true], "a querier does not answer", at: place)
        let isLossExpected = cluster.mayRecordLoss
        try require(
            database.losses.isEmpty != isLossExpected,
            "the losses are \(database.losses)",
            at: place
        )
    }

    private func require(_ isTrue: Bool, _ problem: String, at place: SourceLocation) throws {
        let holds = isTrue && cluster.failures.isEmpty
        let lines = [cluster.failures.first ?? problem] + cluster.simulator.trace.lines.suffix(25)
        try #require(holds, "\(lines.joined(separator: "\n"))", sourceLocation: place)
    }
}
