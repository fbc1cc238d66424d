import ClusterInterface
import Synchronization
import Testing

@testable import StorageSchema

@Suite struct WorkQueueTests {
    /// Records the outcome of each job, in order.
    private final class Record: Sendable {
        let lines = Mutex<[String]>([])

        func job(_ name: String) -> WorkQueue<Void>.Job {
            .init(
                run: { _ in self.lines.withLock { $0.append("\(name) done") } },
                fail: { error in self.lines.withLock { $0.append("\(name): \(error)") } }
            )
        }
    }

    @Test(arguments: [true, false])
    func `a closed queue refuses new work, and finishes waiting work if told to`(
        finishesWaiting: Bool
    ) throws {
        let queue = WorkQueue<Void>()
        let record = Record()
        for name in ["first", "second"] { queue.handIn(record.job(name), for: try queue.reserve()) }
        let late = try queue.reserve()
        queue.close(threadCount: 1, finishesWaiting: finishesWaiting)
        queue.handIn(record.job("late"), for: late)
        while queue.doNext(()) {}

        let closed = StoreError.unavailable("the store is closed")
        #expect(throws: closed) { try queue.reserve() }
        let expected =
            finishesWaiting
            ? ["late: \(closed)", "first done", "second done"]
            : ["first: \(closed)", "second: \(closed)", "late: \(closed)"]
        #expect(record.lines.withLock { $0 }.sorted() == expected.sorted())
    }

    @Test func `work is given up before or after it is handed in, and while it is prepared`()
        throws
    {
        let queue = WorkQueue<Void>()
        let record = Record()
        let places = try (0..<5).map { _ in try queue.reserve() }
        func giveUp(_ place: Int) { queue.giveUp(places[place], CancellationError()) }
        giveUp(0)
        for (index, place) in places.enumerated() {
            var job = record.job("\(index)")
            if index == 2 { job.prepare = { _ in queue.giveUp(place, CancellationError()) } }
            if index == 3 { job.prepare = { _ in throw StoreError.unavailable("no") } }
            queue.handIn(job, for: place)
        }
        giveUp(1)
        for _ in 2..<5 { #expect(queue.doNext(())) }
        giveUp(4)
        #expect(
            record.lines.withLock { $0 } == [
                "0: CancellationError()", "1: CancellationError()", "2: CancellationError()",
                "3: \(StoreError.unavailable("no"))", "4 done",
            ]
        )
    }

    @Test func `all work that waits can be given up at once`() throws {
        let queue = WorkQueue<Void>()
        let record = Record()
        queue.handIn(record.job("waiting"), for: try queue.reserve())
        let late = try queue.reserve()
        queue.giveUpAll(CancellationError())
        queue.handIn(record.job("late"), for: late)
        queue.handIn(record.job("next"), for: try queue.reserve())
        #expect(queue.doNext(()))
        #expect(
            record.lines.withLock { $0 }
                == ["waiting: CancellationError()", "late: CancellationError()", "next done"]
        )
    }

    @Test(.timeLimit(.minutes(1))) func `a pause ends when the queue is closed`() {
        let queue = WorkQueue<Void>()
        #expect(queue.pause(.milliseconds(1)))
        queue.close(threadCount: 1, finishesWaiting: false)
        for _ in 0..<2 { #expect(!queue.pause(.seconds(3600))) }
    }
}
