import CZstd
import MetricsModel
import PrometheusBlocks
import RemoteWrite
import TestSupport
import Testing

@Suite struct LogSegmentReaderTests {
    private struct Content: Equatable {
        /// The value of the label in each record.
        var values: [String] = []
        var faults: [String] = []
        var isTorn = false
    }

    private static func read(_ bytes: [UInt8], isNewest: Bool = false) -> Content {
        var reader = LogSegmentReader(MemoryFile(name: "wal", bytes: bytes), isNewest: isNewest)
        var (record, content) = (PrometheusLogRecord(), Content())
        while true {
            do {
                guard try reader.next(into: &record) else { break }
                content.values += record.series.compactMap { $0.labels.value(of: "a") }
            } catch {
                content.faults.append(error.description)
            }
        }
        content.isTorn = reader.isTorn
        return content
    }

    private static func records(_ values: [String]) -> [[UInt8]] {
        values.map { MadeUpLog.series(1, [("a", $0)]) }
    }

    private static let long = String(repeating: "x", count: 70_000)

    @Test(arguments: 0..<12)
    func `records are put together wherever a page ends`(room: Int) {
        // The first record ends `room` bytes before the end of its page.
        let values = [
            String(Self.long.prefix(MadeUpLog.pageSize - 22 - room)), "b", Self.long, "c",
        ]
        let bytes = MadeUpLog.segment(Self.records(values))
        #expect(Self.read(bytes + [0, 0, 0]) == Content(values: values))
    }

    @Test func `records may be compressed with snappy or zstd`() {
        let values = ["a", Self.long, "b"]
        let snappy = Self.records(values).map { SnappyBlock.compress($0) }
        #expect(Self.read(MadeUpLog.segment(snappy, flags: 8)) == Content(values: values))

        var zstd = Self.records(values).map { record in
            [UInt8](unsafeUninitializedCapacity: ZSTD_compressBound(record.count)) {
                $1 = ZSTD_compress($0.baseAddress, $0.count, record, record.count, 1)
            }
        }
        #expect(Self.read(MadeUpLog.segment(zstd, flags: 16)) == Content(values: values))
        zstd[0].removeLast()
        let damaged = Self.read(MadeUpLog.segment(zstd, flags: 16))
        #expect(damaged.values == [Self.long, "b"] && damaged.faults.count == 1)
    }

    @Test func `a torn end is normal only in the newest segment`() {
        let first = MadeUpLog.segment(Self.records(["a"])).count
        let whole = MadeUpLog.segment(Self.records(["a", Self.long]))
        for size in [first + 1, first + 5, first + 100, MadeUpLog.pageSize, whole.count - 1] {
            for zeros in [0, 100_000] {
                let bytes = whole.prefix(size) + [UInt8](repeating: 0, count: zeros)
                #expect(
                    Self.read(Array(bytes), isNewest: true) == Content(values: ["a"], isTorn: true)
                )
                let older = Self.read(Array(bytes))
                #expect(older.values == ["a"] && older.faults.count == 1)
            }
        }
    }

    @Test func `damage is named once, and later pages are read`() {
        var bytes = MadeUpLog.segment(Self.records(["a", Self.long, "c"]))
        bytes[100] ^= 1
        let fault = "wal, byte 21: the checksum of a fragment is wrong"
        #expect(Self.read(bytes, isNewest: true) == Content(values: ["a", "c"], faults: [fault]))
    }

    @Test func `a changed byte in the last record is no torn end`() {
        var bytes = MadeUpLog.segment(Self.records(["a", "b"]))
        bytes[30] ^= 1
        #expect(Self.read(bytes, isNewest: true).faults.count == 1)
    }

    @Test func `a record that a full disk has left unfinished costs no other`() {
        let unfinished = MadeUpLog.segment(Self.records([Self.long])).prefix(MadeUpLog.pageSize)
        let content = Self.read(Array(unfinished) + MadeUpLog.segment(Self.records(["b"])))
        #expect(content == Content(values: ["b"], faults: ["wal, byte 0: a record has no end"]))
    }
}
