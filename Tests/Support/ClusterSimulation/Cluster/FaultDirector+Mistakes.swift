/// The mistakes of operators; each begins on a healthy cluster, so that its outcome is certain.
extension FaultDirector {
    static let newcomer = "newcomer"

    private typealias Step = (seconds: Int64, action: () -> Void)

    func makeMistake() {
        guard isAllRepaired, let (first, second, third) = threeOfDifferentZones(),
            (cluster.serviceNames + running.map(\.name)).allSatisfy({
                cluster.servers[$0]?.isReady == true
            })
        else { return }
        isMistakeUnderWay = true
        switch simulator.chance.index(below: 5) {
        case 0: play(differingFactor(first))
        case 1: play(equalName(first))
        case 2: play(changedName(first))
        case 3: play(oldSnapshot(of: first, late: second, third))
        default: play(restartsInOutage([first, second]))
        }
    }

    /// Runs the steps in order, each after its own delay.
    private func play(_ steps: [Step]) {
        guard let step = steps.first else {
            isMistakeUnderWay = false
            cluster.figures[.mistake] += 1
            return
        }
        later(.seconds(step.seconds)) { [self] in
            step.action()
            play(Array(steps.dropFirst()))
        }
    }

    /// Checks a condition only while faults are active, because healing runs the remaining steps without their delays.
    private func expect(_ isTrue: Bool, _ failure: String) {
        if isActive, !isTrue { cluster.fail(failure) }
    }

    private func restart(_ name: String) {
        cluster.servers[name]?.process.kill()
        cluster.start(name)
    }

    private func differingFactor(_ machine: IngesterMachine) -> [Step] {
        let name = cluster.distributors[0].name
        cluster.misconfigured = name
        restart(name)
        cluster.misconfigured = nil
        return [(30, machine.crash), (20, machine.start), (0, { self.restart(name) })]
    }

    private func equalName(_ holder: IngesterMachine) -> [Step] {
        let newcomer = IngesterMachine(Self.newcomer, zone: holder.zone, clockError: 0, in: cluster)
        let server = holder.server
        newcomer.instance = holder.instance
        newcomer.start()
        // If messages are lost or delayed, `holder` may miss three heartbeats in a row. The newcomer may then rightly
        // take its name.
        let isCertain = cluster.faults.isDisjoint(with: [.loss, .delay])
        return [
            (30, newcomer.crash),
            (
                10,
                {
                    self.expect(
                        server?.failure == nil || !isCertain,
                        "a newcomer has ended \(holder.name)"
                    )
                }
            ),
            (0, holder.start),
        ]
    }

    private func changedName(_ machine: IngesterMachine) -> [Step] {
        // Skip this mistake in runs with full disks. A full disk may have kept the ingester from saving its old name,
        // and then the ingester cannot notice that it was renamed.
        guard !cluster.faults.contains(.fullDisks) else { return [] }
        machine.crash()
        let name = exchange(&machine.instance, with: "renamed")
        expect((try? machine.tryToStart()) == nil, "the log of \(name) is used under another name")
        machine.instance = name
        return [(5, machine.start)]
    }

    /// Returns the steps that restore an old snapshot of the disk of `machine`.
    ///
    /// The ingester `late` crashes just before the snapshot is taken, so only `machine` and `third` get the samples
    /// that are written next. After the restore, only `third` still has these samples.
    private func oldSnapshot(
        of machine: IngesterMachine,
        late: IngesterMachine,
        _ third: IngesterMachine
    ) -> [Step] {
        let isInOutage = simulator.chance.happens(500)
        simulator.trace.note("\(machine.name): snapshot, outage: \(isInOutage)", at: simulator.now)
        late.crash()
        if isInOutage { cluster.database.stopServer() }
        let restore = machine.disk.snapshot()
        return [
            (28, machine.crash), (0, { if self.isActive { restore() } }), (0, third.crash),
            (0, machine.start),
            (15, { if isInOutage { self.cluster.database.startServer(clockError: 0) } }),
            (0, late.start), (30, third.start),
        ]
    }

    private func restartsInOutage(_ machines: [IngesterMachine]) -> [Step] {
        var count = 0
        func restartAll() {
            simulator.trace.note("restarts while the database is away", at: simulator.now)
            for name in cluster.serviceNames { restart(name) }
            for machine in machines { crash(machine, for: 1...5) }
        }
        let isCertain = cluster.faults.isDisjoint(with: [.fullDisks, .scaling])
        return [
            (20, cluster.database.stopServer), (10, restartAll),
            (20, { count = self.cluster.figures.writesAcknowledged }),
            (
                60,
                {
                    self.expect(
                        self.cluster.figures.writesAcknowledged > count || !isCertain,
                        "writes need the database after restarts"
                    )
                }
            ),
            (0, { self.cluster.database.startServer(clockError: 0) }),
        ]
    }
}
