import Testing

@testable import Ingestion

@Suite struct MemoryMarksTests {
    @Test(
        arguments: [
            ([], []), ([500], []), ([900], [0]), ([100, 700, 100], [1]), ([300, 300, 300], [0]),
            ([10, 500, 490], [1]), ([10, 390, 1200], [2]), ([10, 1390, 1200], [1, 2]),
            ([0, 0], []),
        ] as [([Int], [Int])]
    ) func `the largest tenants are chosen, and no more than needed`(
        sizes: [Int],
        chosen: [Int]
    ) {
        // With a limit of 1000, tenants are chosen until the remaining sizes add up to at most 600.
        #expect(MemoryMarks(limit: 1000).largest(of: sizes) == chosen)
    }
}

@Suite struct FlushBackoffTests {
    @Test func `each failure doubles the wait, up to a limit`() {
        var backoff = FlushBackoff()
        #expect(backoff.isDue(at: .min + 1_000_000) && backoff.isDue(at: 0))
        var now: Int64 = 1_000_000
        var wait = FlushBackoff.first
        for _ in 0..<40 {
            backoff.noteFailure(at: now)
            #expect(!backoff.isDue(at: now + wait - 1))
            #expect(backoff.isDue(at: now + wait))
            now += wait
            wait = min(2 * wait, FlushBackoff.longest)
        }
        backoff.noteSuccess()
        #expect(backoff.isDue(at: now) && backoff.failures == 0)
    }

    @Test func `attempts continue after the clock was set back`() {
        var backoff = FlushBackoff()
        backoff.noteFailure(at: 1_000_000_000)
        #expect(backoff.isDue(at: 1_000))
    }
}
