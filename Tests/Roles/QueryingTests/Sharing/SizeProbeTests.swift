import Testing

@testable import Querying

@Suite struct SizeProbeTests {
    @Test func `a query is large above the limit, or if an eighth of it promises more`() throws {
        let probe = SizeProbe(limit: 8000)
        try probe.add(series: 9, samples: 100)
        try probe.expect(growthBy: 1000)
        try probe.add(series: 0, samples: 1000)
        try probe.expect(growthBy: 4)
        #expect(throws: ReadAbort.tooLarge) { try probe.expect(growthBy: 4.1) }
        try probe.add(series: 60, samples: 0)
        #expect(throws: ReadAbort.tooLarge) { try probe.add(series: 0, samples: 1) }
    }
}
