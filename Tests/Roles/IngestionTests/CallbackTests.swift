import Foundation
import Synchronization
import Testing

@testable import Ingestion

@Suite struct CallbackTests {
    /// During an outage of the database, each distributor calls the ingester like this every second.
    @Test func `repeated calls of distributors need no more stack than the first`() {
        let ingester = Fixture().ingester
        let depths = Mutex<Set<Int>>([])
        @Sendable func noteDepth() {
            let depth = Thread.callStackReturnAddresses.count
            depths.withLock { _ = $0.insert(depth) }
        }
        ingester.compareStamps { stamp in
            noteDepth()
            return stamp
        }
        ingester.observeMissedWrites { _ in noteDepth() }
        let counts = (0..<100).map { _ in
            _ = ingester.logStamp(lastSeen: 0)
            ingester.noteMissedWrites(of: "other")
            return depths.withLock { $0.count }
        }
        #expect(counts[0] > 0 && counts[99] == counts[0])
        // Foundation reports at most 128 stack frames. The check above could not see any growth beyond that depth, so
        // make sure that the stack stayed below it.
        #expect(depths.withLock { $0.allSatisfy { $0 < 128 } })
    }
}
