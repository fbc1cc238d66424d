import Synchronization
import Testing

@testable import Ingestion

@Suite struct CallbackTests {
    /// During an outage of the database, each distributor makes such a call every second.
    @Test func `repeated calls of distributors need no more stack than the first`() {
        let ingester = Fixture().ingester
        let depths = Mutex<Set<Int>>([])
        @Sendable func noteDepth() {
            var local = 0
            let address = withUnsafePointer(to: &local) { Int(bitPattern: $0) }
            depths.withLock { _ = $0.insert(address) }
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
    }
}
