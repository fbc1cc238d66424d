import ClusterInterface
import Foundation
import Synchronization
import Testing
import WriteAheadLog

@testable import LocalFiles
@testable import StorageFixtures

/// What happens after a write to the log has failed.
@Suite struct LogRestartTests {
    @Test func `once the disk has room again the log continues in a new file`() async throws {
        let directory = try ScratchDirectory()
        let isFull = Mutex(false)
        var calls = LogFileCalls.posix
        calls.write = { file, bytes, offset in
            isFull.withLock { $0 } ? -Int(ENOSPC) : LogFileCalls.posix.write(file, bytes, offset)
        }
        calls.allocate = { file, offset, size in
            isFull.withLock { $0 } ? ENOSPC : LogFileCalls.posix.allocate(file, offset, size)
        }
        let log = try open(directory, calls)
        try await log.store(1)
        isFull.withLock { $0 = true }
        let lost = log.append(2)
        await #expect(throws: FileLogError.self) { try await log.waitUntilDurable(lost) }
        #expect(log.failureReason?.contains("No space left") == true)
        // The disk is still full: the log stays closed, and restarting it can be tried again.
        for _ in 0..<2 { #expect(throws: FileLogError.self) { try log.restart() } }
        await #expect(throws: FileLogError.self) { try await log.store(3) }
        let late = log.append(4)
        isFull.withLock { $0 = false }
        try log.restart()
        #expect(log.failure == nil)
        try await log.store(5)
        // Lost records stay lost, whenever a ticket is checked.
        for ticket in [lost, late] {
            await #expect(throws: FileLogError.self) { try await log.waitUntilDurable(ticket) }
        }
        #expect(log.statistics.failures == 1)
        log.close()
        #expect(try directory.snapshot().replay().ids == [5])
        #expect(try !directory.replay().report.isDamaged)
        #expect(try directory.segments.count == 1)
    }

    @Test func `after a failed sync the log continues in another file`()
        async throws
    {
        let directory = try ScratchDirectory()
        let files = Mutex<[Int32]>([])
        let fails = Mutex(false)
        var calls = LogFileCalls.posix
        calls.sync = { file in
            files.withLock { $0.append(file) }
            return fails.withLock { $0 } ? EIO : LogFileCalls.posix.sync(file)
        }
        let log = try open(directory, calls)
        try await log.store(1)
        fails.withLock { $0 = true }
        await #expect(throws: FileLogError.self) { try await log.store(2) }
        let before = files.withLock { $0.count }
        await #expect(throws: FileLogError.self) { try await log.store(3) }
        #expect(files.withLock { $0.count } == before)
        fails.withLock { $0 = false }
        try log.restart()
        try await log.store(4)
        log.close()
        #expect(try directory.segments == ["00000000000000000002.wal"])
        #expect(try directory.snapshot().replay().ids == [4])
        #expect(try !directory.replay().report.isDamaged)
    }

    @Test func `a healthy log ignores a restart and a closed one refuses it`() async throws {
        let directory = try ScratchDirectory()
        let log = try open(directory, .posix)
        try await log.store(1)
        try log.restart()
        try await log.store(2)
        log.close()
        #expect(throws: FileLogError.closed) { try log.restart() }
        #expect(try directory.snapshot().replay().ids == [1, 2])
    }

    @Test func `a failed log takes records without storing them, and can be closed`() async throws {
        let directory = try ScratchDirectory()
        var calls = LogFileCalls.posix
        let syncs = Counter()
        calls.sync = { syncs.next() == 2 ? EIO : LogFileCalls.posix.sync($0) }
        let log = try open(directory, calls)
        await #expect(throws: FileLogError.self) { try await log.store(1) }
        let record = [UInt8](repeating: 1, count: 300_000)
        for _ in 0..<20 {
            #expect(log.append(record, encodedFor: log.currentSegment) != nil)
            log.rotate()
        }
        #expect(log.currentSegment == 1)
        log.close()
    }

    @Test func `a disk that becomes read-only stops the log until it is writable again`()
        async throws
    {
        let directory = try ScratchDirectory()
        let isReadOnly = Mutex(false)
        var calls = LogFileCalls.posix
        calls.write = { file, bytes, offset in
            isReadOnly.withLock { $0 } ? -Int(EROFS) : LogFileCalls.posix.write(file, bytes, offset)
        }
        calls.syncDirectory = { directory in
            isReadOnly.withLock { $0 } ? EROFS : LogFileCalls.posix.syncDirectory(directory)
        }
        let log = try open(directory, calls)
        try await log.store(1)
        isReadOnly.withLock { $0 = true }
        await #expect(throws: FileLogError.self) { try await log.store(2) }
        #expect(throws: FileLogError.self) { try log.restart() }
        isReadOnly.withLock { $0 = false }
        try log.restart()
        try await log.store(3)
        log.close()
        #expect(try directory.snapshot().replay().ids == [3])
    }

    private func open(
        _ directory: ScratchDirectory,
        _ calls: LogFileCalls
    ) throws -> FileLog {
        try FileLog(
            directory: directory.path,
            sync: .batch,
            segmentSize: 1 << 20,
            queueSize: 1 << 20,
            calls: calls
        )
    }
}
