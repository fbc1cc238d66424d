import ClusterInterface
import EmbeddedStorage
import Foundation
import MetricsModel
import StorageSchema
import Testing

/// A long-running process that stores blocks in a file, and other processes that open the same file.
@Suite struct MainWriterTests {
    private func withFile(_ body: (String) async throws -> Void) async throws {
        try await StoreKind.sqlite.withPlace { place in
            guard case .sqlite(let path) = place else {
                Issue.record("\(place) is not a file")
                return
            }
            try await body(path)
        }
    }

    private func openMain(_ path: String) throws -> EmbeddedStore {
        var settings = EmbeddedSettings()
        settings.isMainWriter = true
        return try EmbeddedStore(path: path, settings: settings)
    }

    private func size(_ path: String) throws -> Int {
        try #require(URL(fileURLWithPath: path).resourceValues(forKeys: [.fileSizeKey]).fileSize)
    }

    private func block(_ number: UInt64, size: Int) -> NewBlock {
        SampleBlocks.block(
            tenant: .anonymous,
            number: number,
            body: SampleBlocks.bytes(count: size, seed: number)
        )
    }

    @Test func `the write-ahead log shrinks after a large block`() async throws {
        try await withFile { path in
            let store = try openMain(path)
            try await store.migrate()
            try await store.publish(block(1, size: 40 << 20))
            #expect(try size(path + "-wal") > 40 << 20)
            try await store.publish(block(2, size: 10))
            #expect(try size(path + "-wal") <= 16 << 20)
            await store.close()
        }
    }

    @Test func `a closed main writer leaves its file to the next one`() async throws {
        try await withFile { path in
            let store = try openMain(path)
            await store.close()
            try await openMain(path).close()
        }
    }

    @Test func `others read and write, and leave the write-ahead log to the main writer`()
        async throws
    {
        try await withFile { path in
            let store = try openMain(path)
            try await store.migrate()
            try await store.publish(block(1, size: 10))
            let before = try size(path)
            let other = try EmbeddedStore(path: path)
            #expect(try await other.blocks(of: .anonymous, overlapping: .all).count == 1)
            try await other.publish(block(2, size: 8 << 20))
            await other.close()
            #expect(try size(path) == before)
            #expect(try await store.blocks(of: .anonymous, overlapping: .all).count == 2)
            try await store.publish(block(3, size: 10))
            #expect(try size(path) > 8 << 20)
            await store.close()
        }
    }
}
