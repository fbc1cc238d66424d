import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import SchemaMigrations
import StorageSchema
import TestSupport
import Testing

@Suite struct EmbeddedStoreTests {
    private func withFile(_ body: (String) async throws -> Void) async throws {
        try await StoreKind.sqlite.withPlace { place in
            guard case .sqlite(let path) = place else {
                Issue.record("\(place) is not a file")
                return
            }
            try await body(path)
        }
    }

    @Test func `a newer schema and a changed migration are refused`() async throws {
        try await withFile { path in
            let store = try EmbeddedStore(path: path)
            try await store.migrate()
            let needed = SchemaMigrations.sqlite.count
            func change(_ statement: SQLStatement) async throws {
                try await store.transaction(.cluster, readOnly: false) { connection in
                    _ = try connection.execute(statement)
                }
            }
            try await change(
                "insert into schema_migrations values (\(needed + 1), 'future', 'abc', 0)"
            )
            let mismatch = StoreError.schemaMismatch(found: needed + 1, needed: needed)
            await #expect(throws: mismatch) { try await store.migrate() }
            await #expect(throws: mismatch) { try await store.check() }
            try await change("delete from schema_migrations where version > \(needed)")
            try await change("update schema_migrations set checksum = 'abc'")
            let error = await #expect(throws: StoreError.self) { try await store.check() }
            guard case .corrupt? = error else {
                Issue.record("\(String(describing: error))")
                return
            }
            await store.close()
        }
    }

    @Test func `a file that is no database is refused`() async throws {
        try await withFile { path in
            let folder = URL(fileURLWithPath: path).deletingLastPathComponent()
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            try Data(repeating: 65, count: 5000).write(to: URL(fileURLWithPath: path))
            let error = #expect(throws: StoreError.self) { try EmbeddedStore(path: path) }
            guard case .corrupt? = error else {
                Issue.record("\(String(describing: error))")
                return
            }
        }
    }

    @Test func `a folder that cannot be made is an error`() {
        #expect(throws: StoreError.self) { try EmbeddedStore(path: "/dev/null/engram.db") }
    }

    @Test func `every commit is synced to the disk`() async throws {
        try await withFile { path in
            let store = try EmbeddedStore(path: path)
            try await store.migrate()
            #expect(try await store.durability() == ["wal", "2"])
            await store.close()
        }
    }

    @Test func `a store that is closed says so, and can be closed once more`() async throws {
        try await withFile { path in
            let store = try EmbeddedStore(path: path)
            try await store.migrate()
            await store.close()
            await store.close()
            await #expect(throws: StoreError.unavailable("the store is closed")) {
                try await store.maintain()
            }
            await #expect(throws: StoreError.self) {
                try await store.blocks(of: .anonymous, overlapping: .all)
            }
        }
    }

    @Test func `calls made before a store is closed are finished`() async throws {
        try await withFile { path in
            let store = try EmbeddedStore(path: path)
            try await store.migrate()
            // The transaction of `first` ends only after `close()` has been called on the store.
            let (closing, close) = AsyncStream.makeStream(of: Void.self)
            let mayEnd = DispatchSemaphore(value: 0)
            let first = Task {
                try await store.transaction(.cluster, readOnly: false) { _ in
                    close.finish()
                    mayEnd.wait()
                }
            }
            for await _ in closing {}
            let closed = Task { await store.close() }
            while (try? await store.schemaVersion()) != nil { await Task.yield() }
            mayEnd.signal()
            try await first.value
            await closed.value
        }
    }

    @Test func `a cancelled call does nothing`() async throws {
        try await withFile { path in
            let store = try EmbeddedStore(path: path)
            try await store.migrate()
            let call = Task {
                try? await hangUntilCancelled()
                try await store.publish(SampleBlocks.block(tenant: .anonymous))
            }
            call.cancel()
            await #expect(throws: CancellationError.self) { try await call.value }
            #expect(try await store.blocks(of: .anonymous, overlapping: .all).isEmpty)
            await store.close()
        }
    }
}
