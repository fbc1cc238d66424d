import ClusterSimulation
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(10))) struct SimulationTests {
    /// Only a few seeds, because each takes seconds in a debug build; `make simulate` runs many.
    static let seeds: [UInt64] = Effort.quick([1], thorough: Array(1...12))
    /// The seeds for simulations with rules; there are only a few, because each takes seconds.
    static let ruleSeeds: [UInt64] = Effort.quick([3], thorough: [1, 3, 26])

    /// The default settings without the fault in which the database refuses blocks.
    ///
    /// Some regression tests below have a fixed seed that reproduces its bug with these settings.
    private static var withAcceptedBlocks: SimulationSettings {
        var settings = SimulationSettings()
        settings.faults.remove(.refusedBlocks)
        return settings
    }

    @Test(arguments: seeds)
    func `all checks hold`(seed: UInt64) {
        let report = SimulatedCluster(seed: seed).run()
        #expect(report.isGood, "\(report.text)")
        #expect(report.figures.writesAcknowledged > 20)
        #expect(report.figures.queriesAnswered > 8)
    }

    @Test(arguments: Effort.seeds([3, 77] as [UInt64]))
    func `a seed gives the same run each time`(seed: UInt64) {
        let first = SimulatedCluster(seed: seed).run()
        let second = SimulatedCluster(seed: seed).run()
        #expect(first.isGood, "\(first.text)")
        #expect(first.traceHash == second.traceHash)
        #expect(first.figures == second.figures)
        guard Effort.isThorough else { return }
        #expect(SimulatedCluster(seed: seed + 1).run().traceHash != first.traceHash)
    }

    @Test(arguments: Effort.seeds([1, 2] as [UInt64]))
    func `without faults nothing fails and each sample is stored once`(seed: UInt64) {
        var settings = SimulationSettings()
        settings.faults = []
        let report = SimulatedCluster(seed: seed, settings: settings).run()
        #expect(report.isGood, "\(report.text)")
        #expect(report.figures.writesFailed == 0)
        #expect(report.figures.queriesFailed == 0)
        #expect(report.figures[.resultsCache] > 20)
        #expect(report.figures.partsDelivered > 0)
        #expect(report.figures.steps > 1000)
    }

    @Test(arguments: Effort.seeds([1, 2, 4] as [UInt64]))
    func `no request fails while all zones are restarted and scaled at once`(seed: UInt64) {
        var settings = SimulationSettings()
        settings.hasRollouts = true
        let report = SimulatedCluster(seed: seed, settings: settings).run()
        #expect(report.isGood, "\(report.text)")
        #expect(report.figures[.rollout] > 2 && report.figures.writesAcknowledged > 100)
    }

    @Test(arguments: Effort.seeds([2, 1, 3] as [UInt64]))
    func `nothing is lost or left behind while blocks move into a bucket and back`(seed: UInt64) {
        var settings = SimulationSettings()
        settings.hasBucket = true
        let report = SimulatedCluster(seed: seed, settings: settings).run()
        #expect(report.isGood, "\(report.text)")
        #expect(report.figures.blocksMoved > 10 && report.figures[.removedObject] > 5)
        #expect(report.figures[.copiedDatabase] == 1 && report.figures[.recoveredCatalog] == 1)
        guard seed == 1 else { return }
        #expect(
            SimulatedCluster(seed: seed, settings: settings).run().traceHash == report.traceHash
        )
    }

    @Test(arguments: ruleSeeds)
    func `all checks of rules and alerts hold`(seed: UInt64) {
        let report = SimulatedRules(seed: seed).run()
        #expect(report.isGood, "\(report.text)")
        #expect(report.figures[.evaluation] > 100 && report.figures[.alertDelivery] > 0)
        if seed == 1 { #expect(SimulatedRules(seed: seed).run().traceHash == report.traceHash) }
    }

    @Test func `slow departures do not scale the ring below its quorum`() {
        let report = SimulatedCluster(seed: 350_063, settings: Self.withAcceptedBlocks).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `an alert is held although the last samples of its recording were flushed`() {
        let report = SimulatedRules(seed: 350_058).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `an alert is held although its evaluations failed for longer than the lookback`() {
        let report = SimulatedRules(seed: 530_014).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `a deletion right after a failover applies to blocks that are stored again`() {
        let report = SimulatedCluster(seed: 360_033, settings: Self.withAcceptedBlocks).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `queries wait for a block whose commit got no response and was lost in a failover`()
    {
        let report = SimulatedCluster(seed: 736, settings: Self.withAcceptedBlocks).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `an upload that was running during a backup keeps its object for later backups`() {
        var settings = Self.withAcceptedBlocks
        settings.hasBucket = true
        let report = SimulatedCluster(seed: 630_058, settings: settings).run()
        #expect(report.isGood, "\(report.text)")
    }

    @Test func `a failure report says how to repeat the run`() {
        var report = SimulationReport(seed: 42)
        report.failures = ["3 acknowledged samples are missing"]
        #expect(report.text.contains("make simulate SEED=42"))
        #expect(report.text.contains("3 acknowledged samples are missing"))
    }
}
