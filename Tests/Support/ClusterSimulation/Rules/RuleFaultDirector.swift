internal import MetricsModel

/// Causes the faults of a simulation of rules, and repairs them.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class RuleFaultDirector: CustomStringConvertible, @unchecked Sendable {
    private enum Kind: CaseIterable {
        case crashes, pauses, cuts, outages, ingesters, restarts, senders, receivers, edits
    }

    /// The time in seconds from the end of a querier's fault until each rule group has exactly one querier again.
    private static let handoverSeconds = 50

    private let rules: SimulatedRules
    /// Tracks the pending repairs.
    private let base: FaultDirector
    private let kinds: [Kind]
    private var isActive = false
    private var version = 0
    /// The queriers that are down, paused or cut off.
    private var disturbed: Set<Int> = []
    private var handoverLeft = 0
    private var isWritePathDown = false
    /// Whether senders are behind because writes failed; `lagging` lists senders that are behind after a disconnect.
    private var hasBacklog = false
    private var lagging: Set<TenantID> = []

    private var cluster: SimulatedCluster { rules.cluster }
    private var simulator: Simulator { rules.simulator }

    /// Picks a random subset of the fault kinds for this run, so that frequent kinds do not always hide rare ones.
    init(_ rules: SimulatedRules) {
        self.rules = rules
        base = FaultDirector(rules.cluster)
        kinds = Kind.allCases.filter { _ in rules.simulator.chance.happens(500) }
    }

    var description: String {
        kinds.isEmpty ? "none" : kinds.map { "\($0)" }.joined(separator: ", ")
    }

    func begin() {
        isActive = true
        next()
    }

    func heal() {
        isActive = false
        base.heal()
    }

    /// Tells the history what does not work; call it every second.
    func noteFaults() {
        let (history, isAway) = (rules.history, cluster.database.endpoint.process == nil)
        if isAway { history.note(.database) }
        let processes = cluster.machines.map(\.process) + cluster.queriers.map(\.process)
        if isAway, processes.contains(where: { $0?.uptime ?? 0 < RuleWorkload.lookback + 30_000 }) {
            history.note(.memory)
        }
        if !disturbed.isEmpty || isAway && handoverLeft > 0 { handoverLeft = Self.handoverSeconds }
        if handoverLeft > 0 { history.note(.queriers) }
        handoverLeft = max(0, handoverLeft - 1)
        hasBacklog = isWritePathDown || hasBacklog && rules.senders.contains(where: \.hasBacklog)
        if hasBacklog { history.note(.ingesters) }
        for sender in rules.senders {
            if sender.isAway { lagging.insert(sender.tenant) }
            // Rules wait only briefly for a disconnected sender, so they also miss the samples that it had not sent
            // before the disconnect. The fault therefore counts from its oldest unsent scrape.
            let since = sender.isAway && !isWritePathDown ? sender.oldestUnsent : nil
            if lagging.contains(sender.tenant) {
                history.note(.sender(sender.tenant), since: since)
            }
            if !sender.isAway, !sender.hasBacklog { lagging.remove(sender.tenant) }
        }
        for route in rules.receivers.faults.keys { history.note(.receiver(route)) }
    }

    private func next() {
        simulator.after(simulator.chance.seconds(30...150)) { [self] in
            guard isActive, cluster.failures.isEmpty, let kind = simulator.chance.pick(kinds) else {
                return
            }
            cluster.figures.faults += 1
            switch kind {
            case .crashes, .pauses, .cuts: disturbQuerier(kind)
            case .outages: stopDatabase()
            case .ingesters: stopIngesters()
            case .restarts: restartWritePath()
            case .senders: stopSender()
            case .receivers: disturbReceiver()
            case .edits: edit()
            }
            next()
        }
    }

    private func note(_ text: String) { simulator.trace.note(text, at: simulator.now) }

    private func disturbQuerier(_ kind: Kind) {
        let number = simulator.chance.index(below: cluster.queriers.count)
        let endpoint = cluster.queriers[number]
        guard let process = endpoint.process, disturbed.insert(number).inserted else { return }
        let time = simulator.chance.seconds(2...90)
        rules.history.note(disturbed: process, for: time)
        process.note("\(kind) for \(time.components.seconds) s")
        switch kind {
        case .crashes:
            cluster.figures.crashes += 1
            process.kill()
        case .pauses: process.pausedUntil = simulator.now + time.microseconds
        default: cluster.network.cut(from: process.name, to: "database", true)
        }
        base.later(time) { [self] in
            disturbed.remove(number)
            switch kind {
            case .crashes: cluster.start(endpoint.name)
            case .pauses: break
            default: cluster.network.cut(from: process.name, to: "database", false)
            }
        }
    }

    private func stopDatabase() {
        // A backlog means that ingesters may just have restarted. Do not stop the database then, because the checks
        // cannot tell which rules could still read their samples.
        guard cluster.database.endpoint.process != nil, !hasBacklog else { return }
        note("database is away")
        cluster.database.stopServer()
        base.later(simulator.chance.seconds(simulator.chance.happens(500) ? 5...60 : 250...450)) {
            [self] in
            note("database is back")
            cluster.database.startServer(clockError: 0)
        }
    }

    private func stopIngesters() {
        guard cluster.database.endpoint.process != nil, !isWritePathDown else { return }
        (isWritePathDown, hasBacklog) = (true, true)
        for machine in cluster.machines { machine.crash() }
        base.later(simulator.chance.seconds(30...300)) { [self] in
            for machine in cluster.machines { machine.start() }
            isWritePathDown = false
        }
    }

    /// Restarts all distributors, or two of every three ingesters, often between two evaluations.
    private func restartWritePath() {
        guard cluster.database.endpoint.process != nil, !hasBacklog else { return }
        (isWritePathDown, hasBacklog) = (true, true)
        let areDistributors = simulator.chance.happens(500)
        let distributors = areDistributors ? cluster.distributors : []
        let machines =
            areDistributors
            ? [] : cluster.machines.enumerated().filter { $0.offset % 3 > 0 }.map(\.element)
        note(areDistributors ? "all distributors restart" : "most ingesters restart")
        for endpoint in distributors { endpoint.process?.kill() }
        for machine in machines { machine.crash() }
        // Keep the outage short in runs that cut queriers off from the database. To a querier that is cut off, a long
        // outage of the distributors looks as if the senders had stopped.
        let isLong = !kinds.contains(.cuts) && simulator.chance.happens(300)
        base.later(simulator.chance.seconds(isLong ? 60...300 : 1...15)) { [self] in
            for endpoint in distributors { cluster.start(endpoint.name) }
            for machine in machines { machine.start() }
            isWritePathDown = false
        }
    }

    private func stopSender() {
        guard let sender = simulator.chance.pick(rules.senders), !sender.isAway else { return }
        note("the sender of \(sender.tenant) is away")
        sender.isAway = true
        base.later(simulator.chance.seconds(20...400)) { [self] in
            note("the sender of \(sender.tenant) is back")
            sender.isAway = false
        }
    }

    private func disturbReceiver() {
        guard let fault = simulator.chance.pick(SimulatedReceivers.Fault.allCases) else { return }
        let isWebhook = simulator.chance.happens(500)
        let all = RuleWorkload.tenants + [RuleWorkload.flooder]
        let tenants =
            simulator.chance.happens(300) ? all : [all[simulator.chance.index(below: all.count)]]
        let routes = tenants.map { SimulatedReceivers.Route(isWebhook: isWebhook, tenant: $0) }
            .filter { rules.receivers.faults[$0] == nil }
        let name = isWebhook ? "webhook" : "Alertmanager"
        note("\(name) \(fault) for \(routes.map(\.tenant))")
        for route in routes { rules.receivers.faults[route] = fault }
        base.later(simulator.chance.seconds(10...300)) { [self] in
            note("\(name) works again for \(routes.map(\.tenant))")
            for route in routes { rules.receivers.faults[route] = nil }
        }
    }

    private func edit() {
        guard cluster.database.endpoint.process != nil else { return }
        version += 1
        note("rules get version \(version)")
        for (key, document) in RuleWorkload.groups(version: version) {
            cluster.database.write(document, as: key)
        }
    }
}
