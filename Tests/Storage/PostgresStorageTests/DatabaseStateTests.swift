import TestSupport
import Testing

@testable import PostgresStorage

@Suite struct DatabaseStateTests {
    private let start = ContinuousClock.Instant.fixed
    private let fresh = DatabaseState(answerTimeout: .seconds(4))

    @Test func `an outage begins if the only connection cannot be opened`() {
        var state = fresh
        state.attemptFailed("refused", at: start)
        #expect(state.outage == "refused")
        state.answered(at: start)
        #expect(state.outage == nil)
        #expect(state.outageCount == 1)
    }

    @Test func `a refused connection is no outage while others work`() {
        var state = fresh
        state.connectionsChanged(by: 1)
        let wait = state.beginWait(at: start)
        state.attemptFailed("too many clients", at: start + .seconds(1))
        state.endWait(wait)
        #expect(state.outage == nil)
    }

    @Test func `an outage begins when no connection gets an answer for some time`() {
        var state = fresh
        state.connectionsChanged(by: 2)
        let first = state.beginWait(at: start)
        _ = state.beginWait(at: start + .seconds(1))
        #expect(state.silenceLimit == start + .seconds(4))
        state.answered(at: start + .seconds(3))
        state.checkSilence(at: start + .seconds(6))
        #expect(state.outage == nil)
        state.endWait(first)
        state.checkSilence(at: start + .seconds(7))
        #expect(state.outage == "no answer within 4.0 seconds")
    }

    @Test func `a wait that has ended does not count`() {
        var state = fresh
        state.connectionsChanged(by: 1)
        state.endWait(state.beginWait(at: start))
        #expect(state.silenceLimit == nil)
        state.checkSilence(at: start + .seconds(60))
        #expect(state.outage == nil)
    }

    @Test func `one thread connects again, with waits that double up to the longest`() {
        var state = fresh
        let startsEarly = state.startRecovery()
        #expect(!startsEarly)
        state.attemptFailed("refused", at: start)
        let starts = (0..<2).map { _ in state.startRecovery() }
        #expect(starts == [true, false])
        let delays = (0..<8).compactMap { _ in state.nextDelay() }
        #expect(
            delays.prefix(4) == [.zero, .milliseconds(50), .milliseconds(100), .milliseconds(200)]
        )
        #expect(delays.last == DatabaseState.longestDelay)
        state.answered(at: start)
        let afterwards = state.nextDelay()
        #expect(afterwards == nil)
        state.attemptFailed("refused", at: start)
        let startsAgain = state.startRecovery()
        #expect(startsAgain)
    }

    @Test func `former sessions are closed once at the start and after each outage`() {
        var state = fresh
        let first = (0..<2).map { _ in state.startCleaning() }
        state.attemptFailed("refused", at: start)
        let second = (0..<2).map { _ in state.startCleaning() }
        #expect(first == [true, false])
        #expect(second == [true, false])
    }
}
