import Ruling
import Testing

@Suite struct EvaluationScheduleTests {
    private let schedule = EvaluationSchedule(interval: 60_000, namespace: "a.yml", group: "g")

    @Test func `evaluation times are an interval apart, and spread over it`() {
        #expect(schedule == EvaluationSchedule(interval: 60_000, namespace: "a.yml", group: "g"))
        let offsets = (0..<100).map {
            EvaluationSchedule(interval: 60_000, namespace: "a.yml", group: "\($0)").offset
        }
        #expect(offsets.allSatisfy { (0..<60_000).contains($0) })
        #expect(offsets.contains { $0 < 15_000 } && offsets.contains { $0 > 45_000 })
        let now: Int64 = 1_700_000_000_000
        let latest = schedule.latest(at: now)
        #expect(latest <= now && latest > now - 60_000)
        #expect((latest - schedule.offset) % 60_000 == 0)
        #expect(schedule.latest(at: latest) == latest)
        #expect(schedule.latest(at: latest - 1) == latest - 60_000)
    }

    @Test func `missed evaluations are made up for, unless they are too old`() {
        let first = schedule.latest(at: 1_700_000_000_000)
        #expect(schedule.due(after: first, at: first + 59_999, since: 0).times == [])
        let due = schedule.due(after: first, at: first + 185_000, since: 0)
        #expect(due.times == [first + 60_000, first + 120_000, first + 180_000])
        #expect(due.missedCount == 0)
        let late = schedule.due(after: first, at: first + 185_000, since: first + 100_000)
        #expect(late.times == [first + 120_000, first + 180_000] && late.missedCount == 1)
        let last = schedule.due(after: first, at: first + 185_000, since: .max / 2)
        #expect(last.times == [first + 180_000] && last.missedCount == 2)
    }
}
