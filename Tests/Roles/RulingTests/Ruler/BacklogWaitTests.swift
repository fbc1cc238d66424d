import Testing

@testable import Ruling

@Suite struct BacklogWaitTests {
    private static let now: Int64 = 100_000_000

    /// The last evaluation was two minutes ago, and the newest sample was then `lag` ms old.
    @Test(arguments: [(5000, true), (200_000, true), (3_600_000, false)] as [(Int64, Bool)])
    func `a sender is waited for after a second outage too, unless it is long gone`(
        lag: Int64,
        waits: Bool
    ) {
        let arrival = SampleArrival(newest: Self.now - 120_000 - lag, lag: lag)
        var wait = BacklogWait()
        let first = wait.limit(arrival, recordedUntil: nil, offset: 0, at: Self.now)
        #expect(first == (waits ? arrival.newest : nil))
        let later = Self.now + BacklogWait.patience
        #expect(wait.limit(arrival, recordedUntil: nil, offset: 0, at: later) == nil)
    }
}
