/// The faults of hosts that come and go as pods do.
///
/// Each fault begins by crashing one ingester, so that only a bare quorum of replicas gets some of the writes.
extension FaultDirector {
    /// Starts an ingester at the address of another that has just crashed, and then crashes a third.
    func reuseAddress() {
        guard let (late, dead, third) = threeOfDifferentZones() else { return }
        late.crash()
        later(simulator.chance.seconds(10...30)) { [self] in
            guard !late.isRunning, dead.isRunning else { return late.start() }
            crash(dead, for: 40...90)
            (late.address, dead.address) = (dead.address, late.address)
            simulator.trace.note("\(late.name) gets the address of \(dead.name)", at: simulator.now)
            late.start()
            takeAway(third)
        }
    }

    /// Restarts an ingester with an empty disk and crashes another, which sometimes loses its disk too.
    func loseDisk() {
        guard let (late, emptied, third) = threeOfDifferentZones() else { return }
        late.crash()
        later(simulator.chance.seconds(10...30)) { [self] in
            late.start()
            let isForGood = simulator.chance.happens(200)
            for machine in isForGood ? [emptied, third] : [emptied] where machine.isRunning {
                crash(machine, for: 1...10)
                machine.disk.replace()
                simulator.trace.note("\(machine.name): disk is lost", at: simulator.now)
            }
            takeAway(third)
        }
    }

    private func takeAway(_ machine: IngesterMachine) {
        later(simulator.chance.seconds(0...10)) { [self] in
            if isActive, machine.isRunning { crash(machine, for: 20...60) }
        }
    }

    /// Picks three running ingesters, from different zones if the cluster has zones.
    ///
    /// Returns nil unless all ingesters serve, so that these faults do not overlap and keep the cluster down.
    func threeOfDifferentZones() -> (IngesterMachine, IngesterMachine, IngesterMachine)? {
        guard cluster.machines.allSatisfy({ $0.isServing || $0.hasLeft }) else { return nil }
        var picked: [IngesterMachine] = []
        for _ in 0..<3 {
            let rest = running.filter { machine in
                !picked.contains { $0 === machine || cluster.hasZones && $0.zone == machine.zone }
            }
            guard let machine = simulator.chance.pick(rest) else { return nil }
            picked.append(machine)
        }
        return (picked[0], picked[1], picked[2])
    }
}
