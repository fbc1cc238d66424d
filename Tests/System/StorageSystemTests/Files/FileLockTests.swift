import Dispatch
import EmbeddedStorage
import Engram
import Foundation
import LocalFiles
import MetricsModel
import StorageSchema
import SuiteScheduling
import Testing

@testable import StorageFixtures

@Suite(.sideBySide) struct FileLockTests {
    @Test func `a lock that is released soon is waited for`() throws {
        let directory = try ScratchDirectory()
        let first = try #require(try FileLock(directory.path + "/lock"))
        DispatchQueue.global().asyncAfter(deadline: .now() + 0.3) { first.release() }
        #expect(try FileLock(directory.path + "/lock") != nil)
    }

    /// Each attempt waits five seconds before it is refused, so the test makes all attempts concurrently.
    @Test func `a log, a cache and a store each have one user at a time`() async throws {
        let directory = try ScratchDirectory()
        let (wal, blocks) = (directory.path + "/wal", directory.path + "/blocks")
        let file = directory.path + "/engram.db"
        let log = try FileLog(directory: wal)
        let cache = try BlockFileCache(directory: blocks, limit: 16 << 20)
        let store = try Self.mainWriter(file)

        let ofLog = Task { await Self.failure { _ = try FileLog(directory: wal) } }
        let ofReplay = Task {
            await Self.failure { _ = try FileLog.replay(directory: wal) { _, _ in } }
        }
        let ofCache = Task {
            await Self.failure { _ = try BlockFileCache(directory: blocks, limit: 16 << 20) }
        }
        let ofStore = Task { await Self.failure { _ = try Self.mainWriter(file) } }
        let failures = await [ofLog.value, ofReplay.value, ofCache.value].map {
            $0 as? FileLogError
        }
        #expect(failures == [wal, wal, blocks].map { FileLogError.locked(directory: $0) })
        let inUse = await ofStore.value as? StoreInUse
        #expect(inUse?.path == file)

        log.close()
        await store.close()
        withExtendedLifetime((cache, directory)) {}
    }

    @Test func `a folder has one embedded store at a time`() async throws {
        let directory = try ScratchDirectory()
        let store = try await MetricsStore(directory: directory.path)
        let error = await #expect(throws: (any Error).self) {
            try await MetricsStore(directory: directory.path)
        }
        #expect("\(String(describing: error))".contains("another process is writing"))
        try await store.write(["__name__": "temperature"], value: 1)
        try await store.close()
        withExtendedLifetime(directory) {}
    }

    private static func mainWriter(_ path: String) throws -> EmbeddedStore {
        var settings = EmbeddedSettings()
        settings.isMainWriter = true
        return try EmbeddedStore(path: path, settings: settings)
    }

    /// Runs the blocking `work` on its own thread, and returns the error that it throws, if any.
    private static func failure(
        of work: @escaping @Sendable () throws -> Void
    ) async -> (any Error)? {
        await withCheckedContinuation { continuation in
            Thread.detachNewThread {
                do {
                    try work()
                    continuation.resume(returning: nil)
                } catch {
                    continuation.resume(returning: error)
                }
            }
        }
    }
}
