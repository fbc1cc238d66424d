import ClusterInterface
import Foundation
import TestSupport
import Testing
import WriteAheadLog

@testable import LocalFiles
@testable import StorageFixtures

/// Checks that a replay reports synced records that are missing at the end of a segment or at either end of the log.
///
/// Nothing else may be reported as lost.
@Suite struct LogExtentFileTests {
    private static let fullSize = SegmentHeader.size + 3 * recordSize

    @Test(arguments: 0..<18)
    func `a cut, zeroed or overwritten end of a segment is damage`(seed: Int) async throws {
        var random = SeededGenerator(seed: UInt64(seed))
        let directory = try await filled(sync: seed % 2 == 0 ? .batch : .off)
        let number = UInt64.random(in: 1...3, using: &random)
        let kept = Int.random(in: 0..<3, using: &random)
        let end = SegmentHeader.size + kept * recordSize
        let cut = seed < 6 ? end : end + Int.random(in: 0..<recordSize, using: &random)
        var bytes = Array(try Data(contentsOf: segment(number, directory)).prefix(cut))
        let tails: [[UInt8]] = [
            [], .init(repeating: 0, count: 200), .init(repeating: 255, count: 200),
        ]
        bytes += tails[seed % 3]
        try Data(bytes).write(to: segment(number, directory))
        let damage = SegmentDamage(offset: end, size: Self.fullSize - end, reason: .noFrame)
        for _ in 0..<2 {
            let report = try reopen(directory)
            #expect(report.damaged == [LogDamage(segment: number, damage: damage)])
            #expect(report.recordCount == 6 + kept)
        }
    }

    @Test(arguments: [1..<2, 1..<3, 2..<4, 3..<4] as [Range<UInt64>])
    func `missing oldest or newest segments are reported until they are not needed`(
        lost: Range<UInt64>
    ) async throws {
        let directory = try await filled()
        for number in lost { try FileManager.default.removeItem(at: segment(number, directory)) }
        for _ in 0..<2 { #expect(try reopen(directory).missing == [lost]) }
        let log = try FileLog(directory: directory.path)
        log.removeSegments(below: lost.upperBound)
        log.close()
        #expect(try !reopen(directory).isDamaged)
    }

    @Test(arguments: [FileLog.Sync.batch, .interval(.seconds(3600)), .off])
    func `after a crash only synced records must be there`(sync: FileLog.Sync) async throws {
        let directory = try ScratchDirectory()
        let log = try open(directory, sync: sync)
        defer { log.close() }
        try await log.store(1)
        let copy = try directory.snapshot()
        try FileManager.default.copyItem(at: extent(directory), to: extent(copy))
        let bytes = try Data(contentsOf: segment(1, copy)).prefix(SegmentHeader.size + recordSize)
        try Data(Array(bytes) + [1, 2, 3]).write(to: segment(1, copy))
        #expect(try !reopen(copy).isDamaged)
        try bytes.dropLast(3).write(to: segment(1, copy))
        let isSynced = sync == .batch
        #expect(try reopen(copy).isDamaged == isSynced)
    }

    @Test func `what a checkpoint covers is not missed`() async throws {
        let directory = try await filled()
        try FileManager.default.removeItem(at: segment(1, directory))
        let log = try open(directory)
        defer { log.close() }
        #expect(try !log.segments(in: 2..<4).report.isDamaged)
        let start = LogPosition(segment: 2, offset: Self.fullSize)
        let report = try log.replay(from: start, threads: 1, visit: { _, _ in })
        #expect(!report.isDamaged)
    }

    @Test func `a log without segments begins anew`() async throws {
        let directory = try await filled()
        for name in try directory.segments {
            try FileManager.default.removeItem(atPath: directory.path + "/" + name)
        }
        for _ in 0..<2 { #expect(try !reopen(directory).isDamaged) }
    }

    @Test func `a version that ignores the file may delete segments`() async throws {
        let directory = try await filled()
        let outdated = try Data(contentsOf: extent(directory))
        let log = try open(directory)
        log.removeSegments(below: 3)
        log.close()
        try outdated.write(to: extent(directory))
        for _ in 0..<2 { #expect(try !reopen(directory).isDamaged) }
    }

    @Test func `damage to the file itself is no loss`() async throws {
        let directory = try await filled()
        let intact = try Data(contentsOf: extent(directory))
        #expect(intact.count == 3 * SegmentExtent.size)
        for index in intact.indices {
            var bytes = intact
            bytes[index] ^= 0x40
            try bytes.write(to: extent(directory))
            #expect(try !directory.replay().report.isDamaged)
        }
    }

    @Test func `a file that cannot be saved stops neither writes nor deletions`() async throws {
        let directory = try await filled()
        var calls = LogFileCalls.posix
        calls.syncExtent = { _ in ENOSPC }
        let log = try open(directory, calls: calls)
        log.removeSegments(below: 4)
        try await log.store(7)
        log.close()
        #expect(try directory.replay().ids == [7])
        #expect(try !reopen(directory).isDamaged)
    }

    @Test func `a backup leaves the file out`() async throws {
        let directory = try await filled()
        let snapshot = try LogSnapshot(directory: directory.path)
        let names = snapshot.files.map(\.name)
        #expect(try directory.segments == names)
    }

    @Test(arguments: [nil, 1, 3] as [UInt64?])
    func `a backup of a log without its oldest or newest segment is damaged`(
        lost: UInt64?
    ) async throws {
        let directory = try await filled()
        if let lost { try FileManager.default.removeItem(at: segment(lost, directory)) }
        let copy = try directory.snapshot()
        let report = try LogSnapshot(directory: directory.path).verify(copyIn: copy.path)
        #expect(report.isDamaged == (lost != nil))
        extendLifetime(copy)
    }

    /// A closed log of three segments with three records each.
    private func filled(sync: FileLog.Sync = .batch) async throws -> ScratchDirectory {
        let directory = try ScratchDirectory()
        let log = try open(directory, sync: sync)
        defer { log.close() }
        for id in 1...9 as ClosedRange<UInt64> {
            try await log.store(id)
            if id == 3 || id == 6 { log.rotate() }
        }
        return directory
    }

    private func reopen(_ directory: ScratchDirectory) throws -> ReplayReport {
        let log = try open(directory)
        defer { log.close() }
        return try log.replay { _, _ in }
    }

    private func open(
        _ directory: ScratchDirectory,
        sync: FileLog.Sync = .batch,
        calls: LogFileCalls = .posix
    ) throws -> FileLog {
        try FileLog(
            directory: directory.path,
            sync: sync,
            segmentSize: 4096,
            queueSize: 4096,
            calls: calls
        )
    }

    private func segment(_ number: UInt64, _ directory: ScratchDirectory) -> URL {
        URL(filePath: directory.path + "/0000000000000000000\(number).wal")
    }

    private func extent(_ directory: ScratchDirectory) -> URL {
        URL(filePath: directory.path + "/extent")
    }
}
