import Foundation
import Testing

@testable import WriteAheadLog

@Suite struct GoldenSegmentTests {
    /// The files hold the same records in successive formats.
    ///
    /// The first file does not store samples by columns. The second does, but stores each series key whole.
    @Test(arguments: ["segment-v1.wal", "segment-v1-columns.wal", "segment-v1-keys.wal"])
    func `all versions of records are read`(name: String) throws {
        let fixture = try SegmentFixture(number: 42, salt: 0x0123_4567_89ab_cdef)
        let (records, report) = SegmentFixture.read(try Self.golden(name))
        #expect(records == fixture.expected)
        #expect(report == SegmentReport(number: 42, recordCount: 5))
    }

    @Test func `what is written now stays as it is`() throws {
        let fixture = try SegmentFixture(number: 42, salt: 0x0123_4567_89ab_cdef)
        #expect(fixture.bytes == (try Self.golden("segment-v1-keys.wal")))
    }

    private static func golden(_ name: String) throws -> [UInt8] {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Golden")
        return [UInt8](try Data(contentsOf: folder.appending(path: name)))
    }
}
