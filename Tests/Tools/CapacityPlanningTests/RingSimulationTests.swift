import CapacityPlanning
import TestSupport
import Testing

@Suite struct RingSimulationTests {
    /// Few tokens keep the test short; `engram ring simulate` uses 512 for each of a thousand ingesters.
    @Test func `a large ring is even, and an ingester that joins or leaves moves only its share`() {
        var generator = SeededGenerator(seed: 11)
        var simulation = RingSimulation(ingesters: 120, tokens: 64, series: 60_000)
        simulation.replicationFactor = 3
        var joined = 0
        let report = simulation.run(using: &generator) { joined = $0 }
        #expect(joined == 120)
        // Check the copies of series, not the ownership of tokens. Copies go to different zones, and tokens are evenly
        // distributed only within each zone.
        #expect(report.copies.lowerBound > 0.9 && report.copies.upperBound < 1.1)
        #expect((0.005...0.012).contains(report.movedByJoin), "an even share is 0.0083")
        #expect((0.005...0.012).contains(report.movedByLeave), "an even share is 0.0083")
        // While a zone is unhealthy, its third of the copies moves to other ingesters in the two remaining zones.
        #expect((0.32...0.35).contains(report.movedByZone))
        let text = RingSimulationText(simulation, report).text
        #expect(
            text.hasPrefix("120 ingesters, 3 zones, 64 tokens each, 3 copies of 60000 series\n")
        )
    }

    @Test func `a ring without zones is even too`() {
        var generator = SeededGenerator(seed: 12)
        let simulation = RingSimulation(ingesters: 20, zones: 1, tokens: 64, series: 20_000)
        let report = simulation.run(using: &generator)
        #expect(report.ownership.lowerBound > 0.95 && report.ownership.upperBound < 1.05)
        #expect(report.movedByZone == 0)
    }
}
