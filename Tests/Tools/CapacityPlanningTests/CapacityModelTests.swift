import CapacityPlanning
import Foundation
import TestSupport
import Testing

@Suite struct CapacityModelTests {
    private static let sizes = [1e5, 1e6, 1e7, 1e8, 1e9]

    /// `docs/operation/scaling.md` of this checkout.
    private var page: URL {
        Checkout.file("docs/operation/scaling.md")
    }

    /// With `ENGRAM_WRITE_DOCS=1` this writes the table into the page instead: that is what `make docs` runs.
    @Test func `the table of docs/scaling is up to date`() throws {
        let table = CapacityTable(
            Self.sizes.map { CapacityModel(load: ClusterLoad(activeSeries: $0)) }
        ).text
        var text = try String(contentsOf: page, encoding: .utf8)
        let start = try #require(text.range(of: "<!-- engram capacity -->\n"))
        let end = try #require(text.range(of: "<!-- end -->"))
        if ProcessInfo.processInfo.environment["ENGRAM_WRITE_DOCS"] == "1" {
            text.replaceSubrange(start.upperBound..<end.lowerBound, with: table)
            try text.write(to: page, atomically: true, encoding: .utf8)
        } else {
            let found = text[start.upperBound..<end.lowerBound]
            #expect(found == table, "docs/operation/scaling.md is out of date: run `make docs`")
        }
    }

    @Test func `a large cluster with ten times the series needs ten times as much`() {
        let (small, large) = (model(1e9), model(1e10))
        #expect(abs(Double(large.ingesters) / Double(small.ingesters) - 10) < 0.2)
        #expect(abs(Double(large.distributors) / Double(small.distributors) - 10) < 2)
        #expect(abs(large.bytesIntoStore / small.bytesIntoStore - 10) < 1e-9)
        #expect(abs(large.ingesterMemory / small.ingesterMemory - 1) < 0.02)
    }

    @Test func `a small cluster has an ingester for each copy, and two of the other processes`() {
        let small = model(1000)
        #expect(small.ingesters == 3)
        #expect(small.distributors == 2)
        #expect(small.queriers == 2)
    }

    @Test func `shards limit the number of blocks`() {
        var load = ClusterLoad(activeSeries: 1e9)
        load.tenants = 10_000
        let all = CapacityModel(load: load)
        load.shardSize = 6
        let sharded = CapacityModel(load: load)
        #expect(all.blocksPerSecond > 1000)
        #expect(abs(sharded.blocksPerSecond - 10_000 * 6 / 7200.0) < 1e-9)
        #expect(sharded.ingesters == all.ingesters)
    }

    @Test func `shorter intervals cost CPU, memory and network`() {
        var load = ClusterLoad(activeSeries: 1e8)
        let slow = CapacityModel(load: load)
        load.scrapeInterval = 5
        let fast = CapacityModel(load: load)
        #expect(abs(fast.bytesFromSenders / slow.bytesFromSenders - 3) < 1e-9)
        #expect(fast.distributorCores > 2.9 * slow.distributorCores)
        #expect(fast.ingesterMemory > slow.ingesterMemory)
    }

    private func model(_ series: Double) -> CapacityModel {
        CapacityModel(load: ClusterLoad(activeSeries: series))
    }
}
