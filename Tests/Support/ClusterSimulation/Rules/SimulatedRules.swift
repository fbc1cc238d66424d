internal import ClusterInterface
internal import Distribution
internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServerAssembly

/// A cluster whose queriers evaluate rules and send alerts, with its senders, receivers, faults and checks.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
package final class SimulatedRules: @unchecked Sendable {
    let cluster: SimulatedCluster
    let senders: [SampleSender]
    let history: FaultHistory
    private(set) lazy var model = AlertModel(self)
    private(set) lazy var receivers = SimulatedReceivers(self)
    var simulator: Simulator { cluster.simulator }

    /// How long conditions change and faults occur, in seconds.
    private static let stormSeconds: Int64 = 900

    package init(seed: UInt64, settings: SimulationSettings = SimulationSettings()) {
        var own = settings
        own.faults = []
        own.hasRules = true
        let cluster = SimulatedCluster(seed: seed, settings: own)
        self.cluster = cluster
        history = FaultHistory(cluster.simulator)
        senders = RuleWorkload.tenants.map { SampleSender(of: $0, in: cluster) }
    }

    /// Runs it from the beginning to the end.
    package func run() -> SimulationReport {
        let director = RuleFaultDirector(self)
        let scene = "rules on \(cluster.machines.count) ingesters, faults: \(director.description)"
        simulator.trace.note(scene, at: 0)
        for (key, document) in RuleWorkload.groups(version: 0) {
            cluster.database.write(document, as: key)
        }
        cluster.database.onRuleState = { [unowned self] in model.check(stored: $1, after: $0) }
        cluster.ruleSetup = { [self] in SimulatedRuler.setup(for: $0, of: self) }
        cluster.startServers()
        cluster.run(forSeconds: 30)
        for sender in senders { sender.start() }
        watch(forSeconds: 90, director)
        for sender in senders { sender.isChanging = true }
        director.begin()
        watch(forSeconds: Self.stormSeconds, director)
        director.heal()
        for sender in senders { sender.isChanging = false }
        watch(forSeconds: 200, director)
        if cluster.failures.isEmpty { model.checkDelivered() }
        for sender in senders where cluster.failures.isEmpty { checkRecordings(of: sender) }
        return cluster.end(scene: scene)
    }

    private func watch(forSeconds seconds: Int64, _ director: RuleFaultDirector) {
        for _ in 0..<seconds where cluster.failures.isEmpty {
            cluster.run(forSeconds: 1)
            director.noteFaults()
            model.checkExpired()
        }
    }

    /// Whether the rules evaluated for `time` may have missed samples because the sender was disconnected.
    ///
    /// If writes failed at `time`, a disconnect in the next ten minutes counts too, because it delays the backlog.
    private func mayLackSamples(of sender: SampleSender, at time: Int64) -> Bool {
        let end = history.had(.ingesters, in: time...time) ? time + 600_000 : time
        return history.had(.sender(sender.tenant), in: time...end)
    }

    /// Checks that the recording rule `copy` has a result for every evaluation time, computed from a recent sample.
    private func checkRecordings(of sender: SampleSender) {
        let request = QueryRequest(
            tenants: TenantSet(sender.tenant),
            text: "copy[1h]",
            start: simulator.wallClock,
            end: simulator.wallClock,
            step: 0,
            features: .standard
        )
        let querier = cluster.queriers[0].role?.querier
        let result = cluster.perform(withinSeconds: 60) { try? await querier?.query(request) }
        guard case .matrix(let series)? = result??.value, let copy = series.first,
            let last = copy.timestamps.last, last > simulator.wallClock - 2 * RuleWorkload.interval
        else { return cluster.fail("\(sender.tenant): the recordings have stopped") }
        for (time, next) in zip(copy.timestamps, copy.timestamps.dropFirst())
        where next != time + RuleWorkload.interval {
            return cluster.fail(
                "\(sender.tenant): the recording of \(history.text(next)) follows that of \(history.text(time))"
            )
        }
        for (time, value) in zip(copy.timestamps, copy.values)
        where !mayLackSamples(of: sender, at: time) {
            cluster.figures[.recording] += 1
            guard time - Int64(value) > SampleSender.longestLag else { continue }
            return cluster.fail(
                "\(sender.tenant): the recording of \(history.text(time)) is from the sample of \(history.text(Int64(value)))"
            )
        }
    }
}

extension SimulationSettings {
    /// Runs the simulations of one seed: of the cluster, and of its rules.
    ///
    /// A simulation is skipped if the planted bug or the chosen faults do not apply to it.
    package func run(seed: UInt64) -> [SimulationReport] {
        let runsRules = plantedBug?.isOfRules ?? (faults == .all && !hasRollouts && !hasBucket)
        return
            (plantedBug?.isOfRules ?? hasOnlyRules
            ? [] : [SimulatedCluster(seed: seed, settings: self).run()])
            + (runsRules ? [SimulatedRules(seed: seed, settings: self).run()] : [])
    }
}
