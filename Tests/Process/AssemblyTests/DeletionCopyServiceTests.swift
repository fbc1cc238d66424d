import EmbeddedStorage
import Foundation
import Logging
import Querying
import StorageSchema
import TestSupport
import Testing

@testable import Assembly

@Suite struct DeletionCopyServiceTests {
    @Test func `a querier that starts before the schema has its copy a second after it`()
        async throws
    {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-\(UUID())")
        defer { try? FileManager.default.removeItem(at: folder) }
        let store = try EmbeddedStore(path: folder.appending(path: "engram.db").path)
        let clock = ManualClock()
        let copy = DeletionCopy(clock: clock)
        let service = DeletionCopyService(
            copy: copy,
            store: store,
            copies: nil,
            clock: clock,
            logger: Logger(label: "test")
        )
        try await withThrowingTaskGroup { group in
            group.addTask { try await service.run() }
            try await clock.advanceLoop(by: .seconds(1))
            #expect(copy.age == nil)
            try await store.migrate()
            try await clock.advanceLoop(by: .seconds(1))
            #expect(copy.age == .zero && clock.waits.last == .seconds(10))
            group.cancelAll()
        }
        await store.close()
    }
}
