import ClusterInterface
import Testing

@testable import Ruling

@Suite struct WebhookQueueTests {
    @Test func `alerts of a rule are told together, and only if one of them is news`() {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1), alert(2), alert(3, of: "Slow"))
        #expect(queue.count == 3)
        #expect(queue.drain() == [["1", "2"], ["3"]])
        queue.add(alert(1, at: 2), alert(2, at: 2))
        #expect(queue.drain(at: 2) == [])
        queue.add(alert(1, at: 3, isResolved: true))
        #expect(queue.drain(at: 3) == [["1 ends", "2"]])
        // A rule keeps sending a resolved alert for a while, which must not cause another message.
        queue.add(alert(1, at: 3, isResolved: true), alert(2, at: 5))
        #expect(queue.drain(at: 5) == [])
        queue.add(alert(1, since: 6, at: 6))
        #expect(queue.drain(at: 6) == [["1", "2"]])
    }

    @Test func `each start comes before its end, however late`() throws {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1))
        queue.finish(try #require(queue.batch(atMost: 9, at: 0)), .failed, at: 0)
        queue.add(alert(1, at: 1, isResolved: true), alert(1, since: 2, at: 3, isResolved: true))
        queue.expire(at: 300 * minute)
        #expect(queue.drain(at: 300) == [["1"], ["1 ends"], ["1"], ["1 ends"]])
        #expect(
            queue.report.receipts.map(\.receipt.status) == [.firing, .resolved, .firing, .resolved]
        )
    }

    @Test func `what the stored state says was taken is not sent again`() {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1, taken: .firing), alert(2, isResolved: true, taken: .resolved))
        // Alert 3 has no receipt, because it was resolved before this webhook was configured.
        queue.add(alert(3, isResolved: true, taken: nil))
        #expect(queue.drain() == [])
        queue.add(alert(4, isResolved: true, taken: .firing), alert(5, taken: nil))
        #expect(queue.drain() == [["4 ends", "5", "1"]])
    }

    @Test func `firing alerts are repeated after four hours, forgotten ones are not`() {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1), alert(2))
        #expect(queue.drain() == [["1", "2"]])
        // The rule of the second alert is gone.
        for time in 1...241 as ClosedRange<Int64> {
            queue.add(alert(1, at: time))
            queue.expire(at: time * minute)
            #expect(queue.drain(at: time) == (time == 240 ? [["1"]] : []))
        }
    }

    @Test func `reminders continue after a clock that was a day ahead is corrected`() {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1, at: 1440))
        #expect(queue.drain(at: 1440) == [["1"]])
        let stored = queue.report.receipts.map(\.receipt)
        // A few seconds of difference between the clocks cause no reminder.
        queue.expire(at: 1440 * minute - 5000)
        #expect(queue.count == 0)
        for time in 1...242 as ClosedRange<Int64> {
            // The rule keeps sending the alert with its stored receipt, whose time is a day ahead.
            var firing = alert(1, at: time)
            firing.receipts = stored
            queue.add(firing)
            queue.expire(at: time * minute)
            let expected: [[String]] = time == 1 || time == 241 ? [["1"]] : []
            #expect(queue.drain(at: time) == expected)
        }
    }

    @Test func `messages and memory are bounded, and drops are counted`() {
        var queue = WebhookQueue(webhook: "hook", capacity: 300 * alert(100).size)
        queue.add((100..<500).map { alert($0) }, of: .example)
        #expect(queue.count == 300 && queue.report.drops == [.queueFull: 100])
        #expect(queue.batch(atMost: 256, at: 0)?.truncatedCount == 44)
        // The second message has the remaining 44 alerts, and is filled up with alerts that were already sent and still
        // fire.
        #expect(queue.drain().map(\.count) == [256, 256])
        queue.expire(at: 120 * minute)
        #expect(queue.isEmpty)
    }

    @Test func `the alerts of a group that moves are left to its next process`() {
        var queue = WebhookQueue(webhook: "hook")
        queue.add(alert(1, at: 1, isResolved: true), alert(1, since: 2, at: 2), alert(2))
        queue.forget([.example])
        #expect(queue.isEmpty && queue.count == 0)
    }
}
