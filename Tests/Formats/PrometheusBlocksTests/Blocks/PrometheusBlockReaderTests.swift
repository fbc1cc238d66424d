import MetricsModel
import PrometheusBlocks
import TestSupport
import Testing

@Suite struct PrometheusBlockReaderTests {
    private struct Content {
        /// The samples as text, such as `{a="1"} 10=1.0`.
        var samples: [String] = []
        var damage: [PrometheusBlockReader.Damage] = []
        var pieceCount = 0
    }

    private static func read(
        _ block: MadeUpBlock,
        within range: TimeRange = .all
    ) throws(PrometheusFormatError) -> Content {
        var reader = try PrometheusBlockReader(
            index: MemoryFile(name: "index", bytes: block.index),
            tombstones: MemoryFile(name: "tombstones", bytes: block.tombstones)
        ) {
            MemoryFile(
                name: PrometheusBlockLayout.chunkFile(number: $0),
                bytes: block.chunkFiles[$0]
            )
        }
        var (samples, damage, pieceCount) = ([String](), [PrometheusBlockReader.Damage](), 0)
        for number in 0..<reader.seriesCount {
            reader.read(number, within: range) { _ in
                true
            } report: {
                damage.append($0)
            } receive: { labels, piece in
                samples += zip(piece.timestamps, piece.values).map { "\(labels) \($0)=\($1)" }
                pieceCount += 1
            }
        }
        return Content(samples: samples, damage: damage, pieceCount: pieceCount)
    }

    private static func block(version: UInt8 = 2) -> MadeUpBlock {
        let chunks = (1...4).map { MadeUpBlock.Chunk(at: 10 * $0, Double($0)) }
        return MadeUpBlock(
            [
                .init([("a", "1")], chunks, deleted: [25...30, 20...26]),
                .init([("a", "2")], chunks, deleted: [.min ... .max]),
                .init([("a", "3"), ("b", "é")], [.init(at: -7, 5)]),
            ],
            version: version,
            seriesPerFile: 2
        )
    }

    private static let all = [#"{a="1"} 10=1.0"#, #"{a="1"} 40=4.0"#, #"{a="3", b="é"} -7=5.0"#]

    @Test(arguments: [1, 2] as [UInt8])
    func `both versions of the index give the samples that are not deleted`(version: UInt8) throws {
        let content = try Self.read(Self.block(version: version))
        #expect(content.samples == Self.all && content.damage.isEmpty && content.pieceCount == 2)
    }

    @Test func `chunks outside the range are not touched`() throws {
        var block = Self.block()
        block.chunkFiles[1] = []
        let content = try Self.read(block, within: TimeRange(start: 10, end: 40))
        #expect(content.samples == [Self.all[0]] && content.damage.isEmpty)
    }

    @Test func `no changed or missing byte gives a wrong sample or loses one silently`() {
        func check(_ change: (inout MadeUpBlock) -> Void) {
            var block = Self.block()
            change(&block)
            guard let content = try? Self.read(block) else { return }
            #expect(content.samples.allSatisfy(Self.all.contains))
            #expect(content.samples == Self.all || !content.damage.isEmpty)
        }
        let files: [WritableKeyPath<MadeUpBlock, [UInt8]>] = [
            \.index, \.tombstones, \.chunkFiles[0],
        ]
        for file in files {
            for offset in Self.block()[keyPath: file].indices {
                for bits in [1, 3, 0x80] as [UInt8] { check { $0[keyPath: file][offset] ^= bits } }
                check { $0[keyPath: file].removeSubrange(offset...) }
            }
        }
    }

    @Test func `a damaged chunk is named, and the others are read`() throws {
        var block = Self.block()
        block.chunkFiles[0][14] ^= 1
        let content = try Self.read(block)
        #expect(content.samples == Array(Self.all.dropFirst()))
        #expect(
            content.damage.map(\.error.description) == [
                "chunks/000001, byte 9: the checksum of a chunk is wrong"
            ]
        )
        #expect(
            content.damage.first?.labels == ["a": "1"] && content.damage.first?.chunk?.minTime == 10
        )
    }

    @Test func `labels are sorted, empty ones dropped and repeated ones refused`() throws {
        let chunks = [MadeUpBlock.Chunk(at: 1, 1)]
        let content = try Self.read(
            MadeUpBlock([
                .init([("b", "1"), ("c", ""), ("a", "2")], chunks),
                .init([("a", "1"), ("a", "2")], chunks),
            ])
        )
        #expect(content.samples == [#"{a="2", b="1"} 1=1.0"#])
        #expect(content.damage.map(\.error.reason) == [#"a series has the label "a" twice"#])
    }

    @Test func `chunks that are out of order are all read`() throws {
        let block = MadeUpBlock([.init([("a", "1")], [.init(at: 20, 2), .init(at: 10, 1)])])
        #expect(try Self.read(block).samples == [#"{a="1"} 20=2.0"#, #"{a="1"} 10=1.0"#])
    }

    @Test func `more symbols than memory keeps are found in any order`() throws {
        var random = SeededGenerator(seed: 1)
        let values = (0..<5000).map { String(repeating: "x", count: $0 % 9) + "\($0)" }.shuffled(
            using: &random
        )
        let block = MadeUpBlock(values.map { .init([("a", $0)], [.init(at: 1, 1)]) })
        #expect(try Self.read(block).samples == values.map { #"{a="\#($0)"} 1=1.0"# })
    }

    @Test func `a long series comes in pieces`() throws {
        // Each chunk repeats one value every millisecond for a minute, which takes two bits per sample.
        let chunks = (0..<5).map { (number: Int64) in
            var chunk = MadeUpBlock.Chunk(at: number * 60_000, 1)
            chunk.bytes.replaceSubrange(0..<2, with: [0xEA, 0x60])
            chunk.bytes += [1] + repeatElement(0, count: 15_000)
            return chunk
        }
        let block = MadeUpBlock([.init([("a", "1")], chunks + [.init(at: 300_000, 1)])])
        var reader = try PrometheusBlockReader(
            index: MemoryFile(name: "", bytes: block.index),
            tombstones: nil
        ) {
            MemoryFile(name: "", bytes: block.chunkFiles[$0])
        }
        var counts: [Int] = []
        reader.read(0, within: .all) { _ in
            true
        } report: {
            Issue.record($0.error)
        } receive: {
            counts.append($1.count)
        }
        #expect(counts == [300_000, 1])
    }
}
