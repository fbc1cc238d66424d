import ClusterInterface
import Foundation
import TestSupport
import Testing

@testable import LocalFiles
@testable import StorageFixtures

@Suite struct CheckpointFileTests {
    private static let records = (1...200 as ClosedRange<UInt8>).map {
        [UInt8](repeating: $0, count: 20_000)
    }

    @Test func `the newest complete checkpoint is read`() async throws {
        let directory = try ScratchDirectory()
        let log = try FileLog(directory: directory.path)
        try await log.store(1)
        try Self.write(Self.records.suffix(3), to: log)
        let size = try Self.write(Self.records, to: log)
        // This third checkpoint is never finished, so it must not be read.
        let unfinished = try #require(try log.beginCheckpoint(from: log.end))
        try unfinished.append([1])
        log.close()

        let next = try FileLog(directory: directory.path)
        defer { next.close() }
        var found: [[UInt8]] = []
        #expect(try next.readCheckpoint { found.append(Array($0)) } == size)
        #expect(found == Self.records)
    }

    @Test func `a damaged checkpoint is refused`() async throws {
        let directory = try ScratchDirectory()
        let log = try FileLog(directory: directory.path)
        try Self.write(Self.records, to: log)
        log.close()
        let name = try #require(Self.checkpoints(in: directory).first)
        let path = directory.path + "/" + name
        var bytes = [UInt8](try Data(contentsOf: URL(filePath: path)))
        bytes[bytes.count / 2] ^= 1
        try Data(bytes).write(to: URL(filePath: path))

        let next = try FileLog(directory: directory.path)
        defer { next.close() }
        #expect(throws: DamagedCheckpoint.self) { try next.readCheckpoint { _ in } }
    }

    @Test func `a checkpoint leaves room for the log`() async throws {
        let directory = try ScratchDirectory()
        var calls = LogFileCalls.posix
        calls.freeSize = { _ in 1 << 20 }
        let log = try FileLog(
            directory: directory.path,
            sync: .batch,
            segmentSize: 1 << 20,
            queueSize: 1 << 20,
            calls: calls
        )
        defer { log.close() }
        #expect(throws: FileLogError.self) { try Self.write(Self.records, to: log) }
        #expect(try Self.checkpoints(in: directory).isEmpty)
        try await log.store(1)
    }

    @Test func `a checkpoint is deleted with its segment`() async throws {
        let directory = try ScratchDirectory()
        let log = try FileLog(directory: directory.path)
        defer { log.close() }
        try await log.store(1)
        try Self.write(Self.records.prefix(1), to: log)
        #expect(try Self.checkpoints(in: directory).count == 1)
        let late = try #require(try log.beginCheckpoint(from: log.end))
        log.rotate()
        log.removeSegments(below: 2)
        try await log.store(2)
        try await eventually {
            try Self.checkpoints(in: directory).allSatisfy { $0.hasSuffix(".new") }
        }
        // The segment of the checkpoint `late` was deleted in the meantime, so finishing it must leave no file.
        _ = try late.finish()
        #expect(try Self.checkpoints(in: directory).isEmpty)
    }

    @Test func `a checkpoint without its segment is not mistaken for that of a new one`() throws {
        let directory = try ScratchDirectory()
        let log = try FileLog(directory: directory.path)
        try Self.write(Self.records.prefix(1), to: log)
        log.close()
        for name in try FileManager.default.contentsOfDirectory(atPath: directory.path)
        where name.hasSuffix(".wal") {
            try FileManager.default.removeItem(atPath: directory.path + "/" + name)
        }
        // The first restart creates a segment with the number of the lost one. The second restart finds that segment,
        // and must still not read the old checkpoint.
        for _ in 0..<2 {
            let next = try FileLog(directory: directory.path)
            defer { next.close() }
            #expect(try next.readCheckpoint { _ in } == nil)
        }
    }

    @discardableResult
    private static func write(
        _ records: some Sequence<[UInt8]>,
        to log: FileLog
    ) throws -> Int {
        let writer = try #require(try log.beginCheckpoint(from: log.end))
        for record in records { try writer.append(record) }
        return try writer.finish()
    }

    private static func checkpoints(in directory: ScratchDirectory) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: directory.path)
            .filter { $0.contains(".checkpoint") }
    }
}
