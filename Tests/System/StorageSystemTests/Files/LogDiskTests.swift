import ClusterInterface
import Machine
import SuiteScheduling
import TestSupport
import Testing
import WriteAheadLog

@testable import LocalFiles
@testable import StorageFixtures

/// The log on a real disk that is full or read-only, and with its real timer.
@Suite(.sideBySide, .timeLimit(.minutes(3)))
struct LogDiskTests {
    @Test(.enabled(if: SmallDisk.isPossible, "the machine allows no mount of a small disk"))
    func `a full disk stops the log, which continues once there is room`() async throws {
        let disk = try SmallDisk(megabytes: 4)
        let path = disk.path + "/wal"
        let log = try FileLog(directory: path, segmentSize: 1 << 20)
        try await log.store(1)
        try disk.fill()
        log.rotate()
        await #expect(throws: FileLogError.self) { try await log.store(2) }
        #expect(log.failureReason?.contains("No space left") == true)
        try disk.makeRoom()
        try log.restart()
        try await log.store(3)
        log.close()
        var ids: [UInt64] = []
        _ = try FileLog.replay(directory: path) { record, _ in
            if case .cutFinished(_, let id) = record { ids.append(id) }
        }
        #expect(ids == [3])
    }

    @Test(.enabled(if: SmallDisk.isPossible, "the machine allows no mount of a small disk"))
    func `a log on a read-only disk is an error that says so`() throws {
        let disk = try SmallDisk(megabytes: 2)
        try disk.setReadOnly(true)
        let error = #expect(throws: FileLogError.self) {
            _ = try FileLog(directory: disk.path + "/wal")
        }
        #expect(error?.description.contains("Read-only file system") == true)
        try disk.setReadOnly(false)
    }

    @Test func `in interval mode records do not wait for the sync, which follows later`()
        async throws
    {
        let directory = try ScratchDirectory()
        let (syncs, synced) = (Counter(), Semaphore())
        var calls = LogFileCalls.posix
        calls.sync = { file in
            if syncs.next() == 2 { synced.signal() }
            return LogFileCalls.posix.sync(file)
        }
        let log = try FileLog(
            directory: directory.path,
            sync: .interval(.milliseconds(50)),
            segmentSize: 1 << 20,
            queueSize: 1 << 20,
            calls: calls
        )
        try await log.store(1)
        synced.wait(until: .now + .seconds(60))
        #expect(syncs.value == 2)
        log.close()
    }
}
