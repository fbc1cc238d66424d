import BackgroundWork
import TestSupport
import Testing

@Suite struct ReminderTests {
    @Test func `a warning is repeated at its interval for as long as its reason lasts`() {
        let clock = ManualClock(sleep: .skips)
        var reminder = Reminder(every: .seconds(60), on: clock)
        func isDue(_ lasts: Bool, after seconds: Int) -> Bool {
            clock.advance(by: .seconds(seconds))
            return reminder.isDue(while: lasts)
        }
        #expect(!isDue(false, after: 0))
        #expect(isDue(true, after: 1))
        #expect(!isDue(true, after: 59))
        #expect(isDue(true, after: 1))
        #expect(!isDue(false, after: 1))
        #expect(isDue(true, after: 1))
    }
}
