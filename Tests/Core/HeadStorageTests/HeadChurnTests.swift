import HeadStorage
import MetricsModel
import Testing

/// Series that are replaced again and again for days, like those of pods.
@Suite struct HeadChurnTests {
    @Test func `labels of removed series are dropped although the head was restored`() throws {
        let head = TestHead(settings: .small)
        for run in 0..<2 {
            for number in 0..<700 {
                let labels = Labels([("__name__", "up"), ("pod", "pod-\(run)-\(number)")])
                #expect(try head.add(Int64(run), 1, to: labels) == .stored)
            }
            #expect(head.beginCut(id: UInt64(run + 1), before: 10))
            head.head.finishCut(UInt64(run + 1))
            #expect(head.head.seriesCount == 0)
            if run == 0 { try head.restoreCopy() }
        }
        // The head must keep its count of removed series across the restore. The 700 removals of one run are too few to
        // trigger a rebuild of the label index, but the 1400 of both runs are enough.
        #expect(head.head.labelGeneration == 1)
    }

    @Test func `replacing half of the series each hour neither leaks nor loses`() throws {
        let head = TestHead(settings: HeadSettings())
        let hour: Int64 = 3_600_000
        var alive = (0..<600).map { ($0, 0) }
        var sizes: [Int] = []
        for now in 0..<60 as Range<Int64> {
            for slot in alive.indices where (slot + Int(now)) % 2 == 0 { alive[slot].1 += 1 }
            for minute in stride(from: Int64(0), to: 60, by: 20) {
                for (slot, life) in alive {
                    let labels = Self.labels(slot, life)
                    let time = now * hour + minute * 60_000
                    #expect(try head.add(time, Double(slot), to: labels) == .stored)
                }
            }
            guard now % 2 == 1 else { continue }
            let end = (now + 1) * hour
            #expect(head.beginCut(id: UInt64(now), before: end))
            #expect(head.cutSeriesCount(UInt64(now)) == 600 + 300)
            head.head.finishCut(UInt64(now), removingSeriesIdleSince: end - 2 * hour)
            #expect(head.statistics.sampleCount == 0)
            #expect(head.statistics.seriesCount <= 600 + 3 * 300)
            sizes.append(head.statistics.approximateBytes)
        }
        // The last 20 hours need at most a tenth more memory than the first 20 hours.
        let early = try #require(sizes.prefix(10).max())
        let late = try #require(sizes.suffix(10).max())
        #expect(late <= early + early / 10)
        #expect(head.labelValues("pod", [], .all).isEmpty)
        let removed = head.statistics.seriesRemovedTotal
        #expect(head.statistics.seriesCreatedTotal - removed == head.statistics.seriesCount)
    }

    @Test func `series that get no sample any more leave without a cut`() throws {
        let head = TestHead(settings: .small)
        for slot in 0..<2000 { _ = try head.add(100, 1, to: Self.labels(slot, 0)) }
        #expect(head.beginCut(id: 1, before: 1000))
        head.head.finishCut(1, removingSeriesIdleSince: 0)
        #expect(head.statistics.seriesCount == 2000)
        head.head.startRemovingSeries(idleSince: 101)
        var slices = 0
        while head.head.continueFinishing(limit: 100) { slices += 1 }
        #expect(slices >= 20)
        #expect(head.statistics.seriesCount == 0)
        // Records are kept for new series; labels, postings and chunks are freed.
        #expect(head.statistics.approximateBytes < 2000 * (128 + 16) + 200_000)
        for slot in 0..<2000 { _ = try head.add(2000, 1, to: Self.labels(slot, 1)) }
        #expect(head.statistics.seriesCount == 2000)
        #expect(head.labelValues("pod", [], .all).count == 2000)
    }

    private static func labels(_ slot: Int, _ life: Int) -> Labels {
        [
            "__name__": "requests_total", "namespace": "shop-\(slot % 7)",
            "pod": "pod-\(slot)-\(life)", "code": slot % 3 == 0 ? "200" : "500",
        ]
    }

    @Test func `long labels take memory in small steps, and a few series give it back`() throws {
        let head = TestHead(settings: .small)
        #expect(try head.add(5000, 1, to: ["__name__": "stays"]) == .stored)
        let values = (100..<300).map { "\($0)" + String(repeating: "x", count: $0 * 300) }
        for value in values {
            let before = head.statistics.approximateBytes
            #expect(try head.add(1, 1, to: ["v": value]) == .stored)
            #expect(head.statistics.approximateBytes - before < 1 << 20)
        }
        let isWhole = head.labelValues("v", [], .all) == values
        #expect(isWhole)
        #expect(head.beginCut(id: 1, before: 1000))
        head.head.finishCut(1)
        #expect(head.head.seriesCount == 1 && head.statistics.approximateBytes < 1 << 20)
    }
}
