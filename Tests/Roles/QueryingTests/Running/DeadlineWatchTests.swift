import TestSupport
import Testing

@testable import Querying

@Suite(.timeLimit(.minutes(1))) struct DeadlineWatchTests {
    private let clock = ManualClock()
    private let watch: DeadlineWatch
    private let ended = CallList()

    init() { watch = DeadlineWatch(clock: clock) }

    private func add(_ name: String, seconds: Int) -> (id: Int, deadline: QueryDeadline) {
        let deadline = watch.deadline(after: .seconds(seconds))
        return (watch.add(deadline) { ended.add(name) }, deadline)
    }

    @Test func `a query is ended when its deadline passes, whichever is watched first`()
        async throws
    {
        let late = add("late", seconds: 3600)
        let deadlines = [30, 10, 20].map { add("\($0)", seconds: $0).deadline }
        for count in 1...3 {
            clock.advance(by: .seconds(10))
            try await eventually { ended.all.count == count }
        }
        #expect(ended.all == ["10", "20", "30"])
        #expect(deadlines.allSatisfy { $0.hasExpired && !$0.wasCancelled })
        #expect(!late.deadline.hasExpired)
        #expect(watch.count == 1)
        watch.remove(late.id)
        #expect(watch.count == 0)
    }

    @Test func `a query that was removed is never ended`() async throws {
        let removed = add("removed", seconds: 5)
        watch.remove(removed.id)
        _ = add("kept", seconds: 10)
        clock.advance(by: .seconds(10))
        try await eventually { !ended.all.isEmpty }
        #expect(ended.all == ["kept"])
        #expect(!removed.deadline.hasExpired)
    }

    @Test func `deadlines that have passed already end queries too`() async throws {
        _ = add("over", seconds: -1)
        try await eventually { ended.all == ["over"] }
        _ = add("again", seconds: 0)
        try await eventually { ended.all == ["over", "again"] }
    }

    @Test func `a deadline is over exactly at its time`() {
        let deadline = watch.deadline(after: .seconds(5))
        clock.advance(by: .milliseconds(4999))
        #expect(!deadline.isOver)
        clock.advance(by: .milliseconds(1))
        #expect(deadline.isOver)
    }

    @Test func `cancelling is not the same as being over`() {
        let deadline = watch.deadline(after: .seconds(5))
        #expect(!deadline.wasCancelled)
        deadline.cancel()
        #expect(deadline.wasCancelled)
        #expect(!deadline.isOver)
    }

    @Test func `no task outlives the watch`() async throws {
        weak var used: ManualClock?
        do {
            let clock = ManualClock()
            let watch = DeadlineWatch(clock: clock)
            for seconds in [20, 10] { _ = watch.add(watch.deadline(after: .seconds(seconds))) {} }
            used = clock
        }
        try await eventually { [weak used] in used == nil }
    }
}
