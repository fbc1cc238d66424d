import Telemetry
import TestSupport
import Testing

@testable import Assembly

@Suite struct WarningTests {
    @Test func `a warning is repeated at its interval for as long as its reason lasts`() {
        var reminder = Reminder(every: .seconds(60))
        let start = ContinuousClock.Instant.fixed
        func isDue(_ lasts: Bool, after seconds: Int) -> Bool {
            reminder.isDue(while: lasts, at: start + .seconds(seconds))
        }
        #expect(!isDue(false, after: 0))
        #expect(isDue(true, after: 1))
        #expect(!isDue(true, after: 60))
        #expect(isDue(true, after: 61))
        #expect(!isDue(false, after: 62))
        #expect(isDue(true, after: 63))
    }

    @Test func `a slow answer of the store does not look like a wrong clock`() {
        #expect(StoreWatch.offset(of: 100...9000, from: 5000) == 0)
        #expect(StoreWatch.offset(of: 7000...7010, from: 1000) == 6000)
        #expect(StoreWatch.offset(of: 1000...1010, from: 7010) == -6000)
    }
}
