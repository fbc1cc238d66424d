import MetricsModel
import RuleScripts
import Testing

@testable import Ruling

@Suite struct WebhookQueueTests {
    private static let minute: Int64 = 60_000

    /// An alert as a rule hands it over in the minute.
    private func alert(
        _ instance: Int,
        of rule: String = "Down",
        since start: Int64 = 0,
        at time: Int64,
        isResolved: Bool = false
    ) -> AlertNotification {
        var alert = Alert(
            AlertDraft(
                labels: ["alertname": rule, "instance": "\(instance)"],
                annotations: [:],
                value: 1
            ),
            activeAt: start * Self.minute
        )
        alert.state = isResolved ? .inactive : .firing
        if isResolved { alert.resolvedAt = time * Self.minute }
        return AlertNotification(
            alert,
            adding: [:],
            at: time * Self.minute,
            validity: 4 * Self.minute,
            generatorURL: ""
        )
    }

    private func instances(_ message: WebhookQueue.Message?) -> [String] {
        message?.alerts.map { ($0.labels["instance"] ?? "") + ($0.isResolved ? " ends" : "") } ?? []
    }

    @Test func `alerts of a rule are told together, and only if one of them is news`() {
        var queue = WebhookQueue()
        queue.add([alert(1, at: 0), alert(2, at: 0), alert(1, of: "Slow", at: 0)], of: "red")
        #expect(queue.count == 3)
        #expect(instances(queue.takeMessage(at: 0)).sorted() == ["1", "2"])
        #expect(queue.takeMessage(at: 0)?.rule == "Slow")
        #expect(queue.takeMessage(at: 0) == nil)
        let minute = Self.minute
        queue.add([alert(1, at: 2), alert(2, at: 2)], of: "red")
        #expect(queue.takeMessage(at: 2 * minute) == nil)
        queue.add([alert(1, at: 3, isResolved: true)], of: "red")
        #expect(instances(queue.takeMessage(at: 3 * minute)) == ["1 ends", "2"])
        // Rules repeat the end for a while.
        queue.add([alert(1, at: 3, isResolved: true), alert(2, at: 5)], of: "red")
        #expect(queue.takeMessage(at: 5 * minute) == nil)
        queue.add([alert(1, since: 6, at: 6)], of: "red")
        #expect(instances(queue.takeMessage(at: 6 * minute)) == ["1", "2"])
    }

    @Test func `what could not be sent waits, in its newest state`() throws {
        var queue = WebhookQueue()
        queue.add([alert(1, at: 0), alert(2, at: 0)], of: "red")
        let first = queue.takeMessage(at: 0)
        queue.add([alert(1, at: 1, isResolved: true)], of: "red")
        queue.putBack(try #require(first))
        #expect(queue.count == 2)
        #expect(instances(queue.takeMessage(at: Self.minute)).sorted() == ["1 ends", "2"])
        #expect(queue.count == 0)
    }

    @Test func `firing alerts are repeated after four hours, forgotten ones are not`() {
        var queue = WebhookQueue()
        queue.add([alert(1, at: 0), alert(2, at: 0)], of: "red")
        #expect(instances(queue.takeMessage(at: 0)).count == 2)
        // The rule of the second alert is gone.
        for time in 1...240 as ClosedRange<Int64> {
            #expect(queue.takeMessage(at: time * Self.minute - 1) == nil)
            queue.add([alert(1, at: time)], of: "red")
        }
        #expect(instances(queue.takeMessage(at: 241 * Self.minute)) == ["1"])
        #expect(queue.takeMessage(at: 242 * Self.minute) == nil)
    }

    @Test func `messages and memory are bounded`() {
        var queue = WebhookQueue(capacity: 300)
        queue.add((0..<400).map { alert($0, at: 0) }, of: "red")
        #expect(queue.count == 300)
        let first = queue.takeMessage(at: 0)
        #expect(first?.alerts.count == 256 && first?.truncatedCount == 44)
        let second = queue.takeMessage(at: 0)
        // The rest, and known ones that still fire.
        #expect(second?.alerts.count == 256)
        #expect(queue.takeMessage(at: 0) == nil)
        // Alerts that ended long ago make room.
        queue.add([alert(500, at: 120)], of: "red")
        #expect(queue.takeMessage(at: 120 * Self.minute) == nil)
        queue.add([alert(500, at: 120)], of: "red")
        #expect(instances(queue.takeMessage(at: 120 * Self.minute)) == ["500"])
    }
}
