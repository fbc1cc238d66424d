import ClusterInterface
import Foundation
import MetricsModel
import Testing

@testable import LocalFiles
@testable import StorageFixtures

@Suite struct FlushDirectoryTests {
    private static let block = NewBlock(
        record: BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: .max, low: 2),
            range: TimeRange(start: -5, end: 7),
            level: 0,
            seriesCount: 3,
            sampleCount: 4,
            size: 2,
            directory: 1..<2
        ),
        metrics: [MetricSummary(name: "up", seriesCount: 3, sampleCount: 4)],
        body: [8, 9],
        deletionsSeen: 6
    )

    private static var notes: FlushNotes {
        let (mark, range) = (StoreMark(term: "t", progress: 9), TimeRange(start: 1, end: 2))
        var notes = FlushNotes()
        notes.known = mark
        notes.completeSince = 3
        notes.receipts = [FlushNotes.Receipt(through: 7, mark: mark)]
        let loss = DataLoss(tenant: nil, range: range, cause: .databaseWentBack)
        notes.traces = [FlushNotes.Trace(firstProgress: 8, mark: mark, losses: [loss])]
        notes.deletions = [
            SeriesDeletion(
                tenant: .anonymous,
                number: 4,
                selectors: ["up"],
                range: range,
                requestedAt: 5
            )
        ]
        return notes
    }

    private static let goldenBlock = """
        RUdLQgFhAAAAAAAAAPuF9i8YZnfwCQAAAAAAAABhbm9ueW1vdXP//////////wIAAAAAAAAA+/////////8HAAAA
        AAAAAAAAAAAAAAAAAwAAAAAAAAAEAAAAAAAAAAIAAAAAAAAAAQAAAAAAAAACAAAAAAAAADIAAAAAAAAACOPxP+Y3
        AaQGAAAAAAAAAFLH62ScwK/HAQAAAAAAAAACAAAAAAAAAHVwAwAAAAAAAAAEAAAAAAAAAAgJ
        """
    private static let goldenNotes = """
        RUdLTgHGAAAAAAAAAKk020fyorQ+AQAAAAAAAAB0CQAAAAAAAAADAAAAAAAAAAEAAAAAAAAABwAAAAAAAAABAAAA
        AAAAAHQJAAAAAAAAAAEAAAAAAAAACAAAAAAAAAABAAAAAAAAAHQJAAAAAAAAAAEAAAAAAAAAAAAAAAAAAAABAAAA
        AAAAAAIAAAAAAAAAAQAAAAAAAAAJAAAAAAAAAGFub255bW91cwQAAAAAAAAAAQAAAAAAAAACAAAAAAAAAAUAAAAA
        AAAAAQAAAAAAAAACAAAAAAAAAHVw
        """

    @Test func `the bytes of version 1 stay the same`() {
        let block = Data(FlushFile.head(of: Self.block) + Self.block.body)
        #expect(
            block == Data(base64Encoded: Self.goldenBlock, options: .ignoreUnknownCharacters)
        )
        let notes = Data(FlushFile.bytes(of: Self.notes))
        #expect(
            notes == Data(base64Encoded: Self.goldenNotes, options: .ignoreUnknownCharacters)
        )
    }

    @Test func `the next run finds blocks and notes`() throws {
        let scratch = try ScratchDirectory()
        let first = FlushDirectory(path: scratch.path + "/flushed")
        #expect(try first.load().notes == FlushNotes())
        for number: UInt64 in [10, 9, 8] { try first.write(Self.block, number: number) }
        first.remove(number: 8)
        try first.save(Self.notes)

        let next = FlushDirectory(path: scratch.path + "/flushed")
        let contents = try next.load()
        #expect(contents.blocks.map(\.number) == [9, 10] && contents.damaged.isEmpty)
        #expect(contents.blocks.first?.record == Self.block.record && contents.notes == Self.notes)
        let read = try next.read(number: 9)
        #expect(
            read.body == [8, 9] && read.metrics == Self.block.metrics && read.deletionsSeen == 6
        )
        withExtendedLifetime(scratch) {}
    }

    @Test func `every changed byte and every cut is noticed`() {
        func damaged(_ bytes: [UInt8]) -> [[UInt8]] {
            bytes.indices.flatMap { index -> [[UInt8]] in
                var changed = bytes
                changed[index] ^= 0x81
                return [changed, Array(bytes[..<index])]
            }
        }
        for bytes in damaged(FlushFile.head(of: Self.block) + Self.block.body) {
            #expect(throws: FlushFile.Damage.self) { try FlushFile.block(bytes) }
        }
        for bytes in damaged(FlushFile.bytes(of: Self.notes)) {
            #expect(throws: FlushFile.Damage.self) { try FlushFile.notes(bytes) }
        }
    }

    @Test func `a damaged file is named once`() throws {
        let scratch = try ScratchDirectory()
        try Data([1, 2]).write(to: URL(filePath: scratch.path + "/3.block"))
        let directory = FlushDirectory(path: scratch.path)
        #expect(try directory.load().damaged == [scratch.path + "/3.block"])
        #expect(try directory.load().damaged.isEmpty)
        withExtendedLifetime(scratch) {}
    }

    @Test func `a file that cannot be read is deleted only after an error of the disk`() throws {
        let scratch = try ScratchDirectory()
        func directory(failingWith code: Int32) -> FlushDirectory {
            var calls = LogFileCalls.posix
            calls.read = { _, _, _ in -Int(code) }
            return FlushDirectory(path: scratch.path, calls: calls)
        }
        let intact = FlushDirectory(path: scratch.path)
        try intact.write(Self.block, number: 3)
        #expect(throws: FileLogError.self) { try directory(failingWith: EACCES).load() }
        #expect(try intact.load().blocks.map(\.number) == [3])
        #expect(try directory(failingWith: EIO).load().damaged == [scratch.path + "/3.block"])
        #expect(try intact.load().blocks.isEmpty)
        withExtendedLifetime(scratch) {}
    }

    @Test(arguments: ["3.block", "notes", "notes.incomplete"])
    func `a file of a newer version is kept, and version 0 is damage`(name: String) throws {
        let scratch = try ScratchDirectory()
        let (directory, file) = (FlushDirectory(path: scratch.path), scratch.path + "/" + name)
        var bytes =
            name == "3.block" ? FlushFile.head(of: Self.block) : FlushFile.bytes(of: Self.notes)
        bytes[4] = 2
        try Data(bytes).write(to: URL(filePath: file))
        #expect(throws: FlushDirectory.UnknownVersion(path: file, version: 2)) {
            try directory.load()
        }
        #expect(try Data(contentsOf: URL(filePath: file)) == Data(bytes))

        bytes[4] = 0
        try Data(bytes).write(to: URL(filePath: file))
        #expect(try directory.load().damaged == [file])
        withExtendedLifetime(scratch) {}
    }

    @Test func `notes are marked as incomplete on a full disk, until the next save`() throws {
        let scratch = try ScratchDirectory()
        var calls = LogFileCalls.posix
        calls.freeSize = { _ in 0 }
        let full = FlushDirectory(path: scratch.path, calls: calls)
        let directory = FlushDirectory(path: scratch.path)
        try full.markNotesIncomplete()
        #expect(try directory.load().notes == FlushNotes())

        try directory.save(Self.notes)
        #expect(throws: FileLogError.self) { try full.save(Self.notes) }
        for _ in 0..<2 { try full.markNotesIncomplete() }
        var incomplete = Self.notes
        incomplete.completeSince = nil
        #expect(try directory.load().notes == incomplete)

        try directory.save(Self.notes)
        #expect(try directory.load().notes == Self.notes)
        #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path) == ["notes"])
    }

    @Test func `blocks leave room for the log`() throws {
        let scratch = try ScratchDirectory()
        var calls = LogFileCalls.posix
        calls.freeSize = { _ in 1 << 20 }
        let directory = FlushDirectory(path: scratch.path, calls: calls)
        #expect(throws: FileLogError.self) { try directory.write(Self.block, number: 1) }
        try directory.save(Self.notes)
        #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.path) == ["notes"])
    }
}
