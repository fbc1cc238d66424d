/// Restarts and scales ingesters as Kubernetes does: all zones at once, and without a look at the ring.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class RolloutDirector: @unchecked Sendable {
    private let cluster: SimulatedCluster
    private var simulator: Simulator { cluster.simulator }
    /// Ingesters that were scaled away.
    private var removed: [IngesterMachine] = []

    /// The longest time of one step.
    private static let patienceSeconds: Int64 = 900

    init(_ cluster: SimulatedCluster) { self.cluster = cluster }

    /// Runs random rollout steps for about the given time, and checks that no request has failed.
    func play(forSeconds seconds: Int64) {
        let end = simulator.now + seconds * 1_000_000
        while simulator.now < end, cluster.failures.isEmpty {
            switch simulator.chance.index(below: 3) {
            case 0: restart(zones)
            case 1: restart(present.map { [$0] })
            default: scale()
            }
            cluster.figures[.rollout] += 1
        }
        for machine in removed { machine.start() }
        let (writes, queries) = (cluster.figures.writesFailed, cluster.figures.queriesFailed)
        if writes + queries > 0 { cluster.fail("\(writes) writes and \(queries) queries failed") }
    }

    private var present: [IngesterMachine] {
        cluster.machines.filter { machine in !removed.contains { $0 === machine } }
    }

    /// The ingesters of each StatefulSet.
    private var zones: [[IngesterMachine]] {
        Set(present.map(\.zone)).sorted().map { zone in present.filter { $0.zone == zone } }
    }

    /// Restarts the groups at the same time; within a group, each ingester waits until the one before is ready.
    private func restart(_ groups: [[IngesterMachine]]) {
        var left = groups
        for group in left { group.last?.terminate() }
        wait("a restart") {
            for index in left.indices {
                guard let machine = left[index].last else { continue }
                if !machine.isRunning, simulator.chance.happens(300) { machine.start() }
                guard machine.isReady else { continue }
                left[index].removeLast()
                left[index].last?.terminate()
            }
            return left.allSatisfy(\.isEmpty)
        }
    }

    /// Goes down to three ingesters, or brings the others back.
    private func scale() {
        if removed.isEmpty {
            removed = Array(cluster.machines.dropFirst(3))
            for machine in removed { machine.terminate() }
            wait("a scale-down") { !removed.contains(where: \.isRunning) }
        } else {
            for machine in removed { machine.start() }
            removed = []
            wait("a scale-up") { present.allSatisfy(\.isReady) }
        }
    }

    private func wait(_ step: String, until isDone: () -> Bool) {
        simulator.trace.note("\(step) begins", at: simulator.now)
        for _ in 0..<Self.patienceSeconds where cluster.failures.isEmpty {
            cluster.run(forSeconds: 1)
            if isDone() { return }
        }
        if cluster.failures.isEmpty { cluster.fail("\(step) does not end") }
    }
}
