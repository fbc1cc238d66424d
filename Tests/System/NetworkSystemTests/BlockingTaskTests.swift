import Foundation
import SuiteScheduling
import Testing

/// The tests of this target block their threads while servers in the same process have to answer.
@Suite(.sideBySide) struct BlockingTaskTests {
    @Test func `more tasks than cores can block, and other tasks still run`() async {
        let count = 2 * ProcessInfo.processInfo.activeProcessorCount
        let (blocked, released) = (DispatchSemaphore(value: 0), DispatchSemaphore(value: 0))
        await withTaskGroup { group in
            for _ in 0..<count {
                group.addTask {
                    blocked.signal()
                    #expect(Self.block(until: released))
                }
            }
            #expect((0..<count).allSatisfy { _ in Self.block(until: blocked) })
            // A detached task runs in Swift's pool.
            await Task.detached { for _ in 0..<count { released.signal() } }.value
        }
    }

    /// Waits for the semaphore and returns whether it was signaled; the timeout exists only to end a deadlock.
    private static func block(until signal: DispatchSemaphore) -> Bool {
        signal.wait(timeout: .now() + 60) == .success
    }
}
