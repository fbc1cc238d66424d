import Dispatch
import PromQL
import Testing

@testable import Assembly

@Suite(.timeLimit(.minutes(1))) struct WorkerThreadsTests {
    @Test func `a loop releases its memory while its helpers still wait in the queue`() async throws
    {
        let (workers, memory) = (WorkerThreads(count: 2), MemoryAccount.unbounded())
        let mayEnd = DispatchSemaphore(value: 0)
        for _ in 0..<2 { workers.submit { _ in mayEnd.wait() } }
        func loop() {
            let part = memory.part()
            workers.forEach(4) { _ in try? part.charge(1) }
        }
        loop()
        #expect(memory.peak == 4 && memory.current == 0)
        for _ in 0..<2 { mayEnd.signal() }
        try await workers.stop()
    }
}
