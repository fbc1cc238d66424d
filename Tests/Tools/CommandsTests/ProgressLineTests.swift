import TestSupport
import Testing

@testable import Commands

struct ProgressLineTests {
    private let start = ContinuousClock.Instant.fixed

    @Test func `a terminal gets one line with the time left, a few times a second`() {
        var line = ProgressLine(isTerminal: true, now: start)
        #expect(line.text(0.1, "a", at: start + .milliseconds(500)) == "\r\u{1B}[K10 % · a")
        #expect(line.text(0.2, "a", at: start + .milliseconds(600)) == "")
        #expect(line.text(0.25, "b", at: start + .seconds(60)) == "\r\u{1B}[K25 % · b · 3 min left")
    }

    @Test func `a file gets a line every ten seconds`() {
        var line = ProgressLine(isTerminal: false, now: start)
        #expect(line.text(0.1, "a", at: start + .seconds(9)) == "")
        #expect(line.text(0.5, "a", at: start + .seconds(10)) == "50 % · a · 10 s left\n")
        #expect(line.text(.nan, "a", at: start + .seconds(20)) == "0 % · a\n")
        #expect(line.text(0.5, "a", at: start + .seconds(7500)) == "50 % · a · 2 h 5 min left\n")
    }
}
