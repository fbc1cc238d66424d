import Testing

@testable import Ruling

@Suite struct LagHistoryTests {
    /// The evaluation times at which the samples are reported as late; all times are seconds.
    private func lateTimes(every interval: Int, newest: (Int64) -> Int64) -> [Int64] {
        var (history, arrival) = (LagHistory(), SampleArrival(newest: 0))
        return stride(from: 0 as Int64, to: 1200, by: interval).filter { now in
            arrival.newest = newest(now) * 1000
            return history.note(&arrival, isWaiting: false, at: now * 1000)
        }
    }

    @Test(arguments: [1, 15, 60])
    func `each outage is reported once, however short the interval is`(interval: Int) {
        let outages: [Range<Int64>] = [330..<400, 570..<640, 810..<1200]
        let late = lateTimes(every: interval) { now in
            (outages.first { $0.contains(now) }?.lowerBound ?? now) - 2
        }
        let step = Int64(interval)
        #expect(late == outages.map { ($0.lowerBound + 5) / step * step + step })
    }

    @Test(arguments: [1, 15, 60], [10, 60, 300] as [Int64])
    func `a sender with regular pauses is never late`(interval: Int, pause: Int64) {
        #expect(lateTimes(every: interval) { $0 / pause * pause - 2 } == [])
    }

    @Test func `outages in quick succession do not become usual`() {
        let starts = Array(stride(from: 700 as Int64, to: 1100, by: 60))
        let late = lateTimes(every: 20) { now in
            (starts.first { ($0..<$0 + 40).contains(now) } ?? now) - 2
        }
        #expect(late == starts.map { $0 + 20 })
    }

    @Test func `a lag that has grown for good becomes the usual one`() {
        // The history has ten gaps between samples with the old lag. The new lag becomes the usual one after five more
        // gaps.
        let late = lateTimes(every: 60) { $0 - ($0 < 600 ? 2 : 30) }
        #expect(late == [600, 660, 720, 780, 840])
    }

    @Test func `a process that takes over a group knows its usual lag`() {
        var (history, arrival) = (LagHistory(), SampleArrival(newest: 0, usualLag: 2000))
        let isLate = history.note(&arrival, isWaiting: false, at: 8000)
        #expect(isLate)
    }
}
