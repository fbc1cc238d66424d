import ClusterInterface
import Testing

@testable import Ruling

@Suite struct AlertmanagerQueueTests {
    @Test func `only the newest state of an alert waits, also one that comes during a request`()
        throws
    {
        var queue = AlertmanagerQueue()
        queue.add(alert(1, isNew: true), alert(2), alert(2, at: 1, isResolved: true))
        let batch = try #require(queue.batch(atMost: 9, at: 0))
        #expect(batch.instances == ["1", "2 ends"])
        queue.add(alert(1, at: 1, isResolved: true))
        queue.finish(batch, .taken, at: 0)
        #expect(queue.drain() == [["1 ends"]])
        #expect(queue.isEmpty && queue.report.drops == [:])
    }

    @Test func `an alert that ends before it is sent is counted`() {
        var queue = AlertmanagerQueue()
        queue.add(alert(1, isNew: true), alert(1, at: 1, isResolved: true))
        queue.add(alert(2, isResolved: true, isNew: true), alert(2, since: 3, at: 3, isNew: true))
        #expect(queue.drain() == [["1 ends", "2"]])
        #expect(queue.report.drops == [.ended: 2])
    }

    @Test func `the oldest alerts are dropped and counted when too many wait, or for too long`() {
        var queue = AlertmanagerQueue(capacity: 2 * alert(1).size)
        queue.add(alert(1), alert(2), alert(3, at: 60))
        queue.expire(at: 25 * 60 * minute)
        #expect(queue.drain() == [["3"]])
        #expect(queue.report.drops == [.queueFull: 1, .expired: 1])
    }

    @Test func `many more alerts than Prometheus queues all arrive`() {
        var queue = AlertmanagerQueue()
        queue.add((0..<12_000).map { alert($0) }, of: .example)
        #expect(queue.drain().joined().count == 12_000)
    }
}
