import MetricsModel
import Testing

@testable import ClusterInterface
@testable import Scheduling

@Suite struct TenantQueueTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")
    private let c = TenantID.known("c")

    /// Starts all work that the limit allows, without finishing any, and returns it in the order of starting.
    private func start(
        _ queue: inout TenantQueue<String>,
        limit: Int = .max,
        times: [TenantID: Int64] = [:]
    ) -> [String] {
        var started: [String] = []
        while let next = queue.next(limit: { _ in limit }, time: { times[$0] ?? 0 }) {
            started.append(next.work)
        }
        return started
    }

    @Test func `a place goes to the tenant that has computed the least, in the order of its work`()
    {
        var queue = TenantQueue<String>(softLimit: 3, hardLimit: 3)
        for work in ["a1", "a2"] { queue.add(work, of: a) }
        for work in ["b1", "b2"] { queue.add(work, of: b) }
        #expect(start(&queue, times: [a: 7, b: 5]) == ["b1", "b2", "a1"])
        queue.end(b)
        #expect(start(&queue) == ["a2"])
        #expect(queue.waitingCount == 0)
    }

    @Test func `a tenant of which nothing runs does not wait for others, up to all places`() {
        var queue = TenantQueue<String>(softLimit: 1, hardLimit: 2)
        for work in ["a1", "a2"] { queue.add(work, of: a) }
        #expect(start(&queue) == ["a1"])
        queue.add("b1", of: b)
        #expect(start(&queue, times: [b: 9]) == ["b1"])
        queue.add("c1", of: c)
        #expect(start(&queue).isEmpty)
        queue.end(b)
        #expect(start(&queue) == ["c1"])
        queue.end(a)
        #expect(start(&queue) == ["a2"])
    }

    @Test func `a tenant may have a limit of its own`() {
        var queue = TenantQueue<String>(softLimit: 9, hardLimit: 9)
        for work in ["a1", "a2", "a3"] { queue.add(work, of: a) }
        #expect(start(&queue, limit: 2) == ["a1", "a2"])
        let begun = [
            queue.begin(a, atMost: 3), queue.begin(b, atMost: 1), queue.begin(b, atMost: 1),
        ]
        // The tenant `a` is below its limit of 3, but is refused because "a3" is still waiting.
        #expect(begun == [false, true, false])
    }

    @Test func `work that is removed does not run`() {
        var queue = TenantQueue<String>(softLimit: 1, hardLimit: 1)
        for work in ["a1", "a2"] { queue.add(work, of: a) }
        #expect(queue.remove(of: a) { $0 == "a1" } == "a1")
        #expect(queue.remove(of: a) { $0 == "a1" } == nil)
        #expect(queue.waitingCount(of: a) == 1)
        #expect(start(&queue) == ["a2"])
    }
}
