import Glibc
import ProcessSupport
import TestSupport

/// Causes faults in a cluster, one after the other, while tenants write and query.
final class ChaosRun {
    /// The faults.
    enum Event: CaseIterable {
        case killIngester
        case stopIngester
        case restartIngester
        case addIngester
        case removeIngester
        case restartDatabase
        case crashDatabase
        case killDistributor
        case killQuerier
        case cutOffHost
        case reuseAddress
        case loseDisk
        /// Once in a run, because the former primary must stay down.
        case failOver

        var stopsDatabase: Bool { [.restartDatabase, .crashDatabase, .failOver].contains(self) }
    }

    private let cluster: ChaosCluster
    private let report: ChaosReport
    private var random: SeededGenerator
    private(set) var counts: [Event: Int] = [:]
    /// The time spans in which the database was stopped, each extended by the time that queriers may take to reconnect.
    private(set) var databaseOutages: [ClosedRange<ContinuousClock.Instant>] = []

    /// The maximum number of additional ingesters.
    private static let mostAdded = 2

    init(_ cluster: ChaosCluster, _ report: ChaosReport, seed: UInt64) {
        self.cluster = cluster
        self.report = report
        random = SeededGenerator(seed: seed)
    }

    /// Causes faults for some time, each kind at least once if there is time, and then repairs the cluster.
    func run(seconds: Double) throws {
        let end = report.seconds + seconds
        var waiting: [Event] = []
        while report.seconds < end {
            if waiting.isEmpty { waiting = Event.allCases.shuffled(using: &random) }
            let event = waiting.removeFirst()
            guard isPossible(event) else { continue }
            counts[event, default: 0] += 1
            let start = ContinuousClock.now
            try carryOut(event)
            if event.stopsDatabase {
                databaseOutages.append(start...(.now + .seconds(ChaosCluster.reconnectSeconds)))
            }
            let began = report.seconds
            try cluster.awaitReady()
            report.note("  all are ready again after \(Int(report.seconds - began)) s")
            sleepSeconds(.random(in: 0.5...2, using: &random))
        }
    }

    private func isPossible(_ event: Event) -> Bool {
        switch event {
        case .addIngester: cluster.ingesters.count < 3 + Self.mostAdded
        case .removeIngester: cluster.hasAdded
        case .cutOffHost: cluster.host != nil
        case .failOver: cluster.standby != nil
        default: true
        }
    }

    private func carryOut(_ event: Event) throws {
        switch event {
        case .killIngester:
            let number = Int.random(in: cluster.ingesters.indices, using: &random)
            report.note("kill -9 of ingester \(number)")
            try kill(cluster.ingesters[number])
        case .stopIngester:
            let number = Int.random(in: cluster.ingesters.indices, using: &random)
            let pause = Double.random(in: 1...6, using: &random)
            report.note("ingester \(number) hangs for \(Int(pause)) s")
            cluster.ingesters[number].pause()
            sleepSeconds(pause)
            cluster.ingesters[number].resume()
        case .restartIngester:
            let number = Int.random(in: cluster.ingesters.indices, using: &random)
            report.note("restart of ingester \(number)")
            let status = try cluster.ingesters[number].stop(within: 120)
            report.note("  it stored everything and ended with \(status)")
            guard status == 0 else { throw TestSupportError("ended with \(status)") }
            try cluster.ingesters[number].launch()
        case .addIngester:
            report.note("one more ingester: \(try cluster.addIngester())")
        case .removeIngester:
            report.note("the newest ingester leaves")
            let status = try cluster.removeIngester()
            guard status == 0 else { throw TestSupportError("ended with \(status)") }
        case .restartDatabase:
            report.note("restart of PostgreSQL")
            cluster.postgres.stopImmediately()
            try cluster.postgres.startAgain()
        case .crashDatabase:
            let pause = Double.random(in: 3...12, using: &random)
            report.note("PostgreSQL is gone for \(Int(pause)) s")
            cluster.postgres.stopImmediately()
            sleepSeconds(pause)
            try cluster.postgres.startAgain()
        case .killDistributor:
            report.note("kill -9 of a distributor")
            try kill(cluster.distributors.randomElement(using: &random))
        case .killQuerier:
            report.note("kill -9 of a querier")
            try kill(cluster.queriers.randomElement(using: &random))
        case .cutOffHost:
            let pause = Double.random(in: 2...8, using: &random)
            report.note("the host of ingester 2 is cut off for \(Int(pause)) s")
            try cluster.host?.cutOff()
            sleepSeconds(pause)
            try cluster.host?.connect()
        case .reuseAddress:
            report.note("ingester 1 starts at the address of the dead ingester 0")
            try reuseAddress()
        case .loseDisk:
            report.note("ingester 1 comes back with an empty disk")
            try loseDisk()
        case .failOver:
            report.note("a standby takes over that lacks a flush of everything")
            try cluster.failOver {
                try cluster.flush()
                sleepSeconds(.random(in: 0...3, using: &random))
            }
        }
    }

    /// Kills two ingesters, and restarts one of them at the address of the other.
    ///
    /// The third ingester hangs meanwhile. So the restarted process would form a quorum alone if it were counted as
    /// both ingesters.
    private func reuseAddress() throws {
        let (dead, late) = (cluster.ingesters[0], cluster.ingesters[1])
        late.killNow()
        sleepSeconds(2)
        dead.killNow()
        late.swapAddress(with: dead)
        try late.start()
        hang(cluster.ingesters[2])
        try dead.launch()
    }

    /// Makes the second ingester lose its disk after the first one has missed some writes.
    ///
    /// Then only the third ingester has those writes, and it hangs for a while.
    private func loseDisk() throws {
        let emptied = cluster.ingesters[1]
        try kill(cluster.ingesters[0])
        try cluster.awaitReady()
        emptied.killNow()
        try emptied.loseDisk()
        try emptied.start()
        hang(cluster.ingesters[2])
        // The cluster tolerates only one missing ingester. `emptied` counts as missing until the other ingesters have
        // stored their copies of the samples that it lost, so wait for that before the next fault.
        try eventually(within: 120, "a closed gap in \(emptied.log)", every: 0.2) {
            try emptied.metric("engram_ingester_log_gap") == 0
        }
    }

    private func hang(_ process: EngramProcess) {
        process.pause()
        sleepSeconds(.random(in: 1...3, using: &random))
        process.resume()
    }

    /// Kills a process, and starts it again a little later.
    private func kill(_ process: EngramProcess?) throws {
        process?.killNow()
        sleepSeconds(.random(in: 0.2...3, using: &random))
        try process?.launch()
    }
}
