import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import BlockFormat

/// Tests how summaries are stored in a block; `SummaryQueryTests` tests the results of queries that use them.
@Suite struct SummaryTests {
    private static let hour: Int64 = 3_600_000
    private static let seed = TenantSeed(.anonymous)

    /// Two series of three hours: a counter that has a reset and a staleness marker, and a gauge.
    private static let series: [(Labels, SampleColumns)] = {
        var times: [Int64] = []
        var (counter, gauge) = ([Double](), [Double]())
        for index in 0..<720 {
            let (square, jitter) = (index * index, index.isMultiple(of: 50) ? 10 : 7)
            times.append(Int64(index * 15_000 + jitter))
            counter.append(Double(index % 500 * 9) + Double(square % 7))
            gauge.append(Double(square * index % 100_003).squareRoot())
        }
        counter[719] = StaleMarker.value
        return [
            (["__name__": "calls_total"], SampleColumns(timestamps: times, values: counter)),
            (["__name__": "level"], SampleColumns(timestamps: times, values: gauge)),
        ]
    }()

    @Test func `the golden block is written as before, and its summaries are right`() throws {
        let golden = try GoldenBlockTests.goldenBlock("block-v1-summaries.bin")
        #expect(try Self.build(Self.series).body == golden.body)
        #expect(Self.damage(of: golden) == [])
        let (kept, omitted) = try Self.summary(0, .counter, of: golden)
        // The indexes of the samples that the summary keeps. For each hour, these are the first sample and the samples
        // of the last minute. The samples just before and after the counter reset are kept, too.
        let numbers: [Int64] = [
            0, 236, 237, 238, 239, 240, 476, 477, 478, 479, 480, 499, 500, 716, 717, 718, 719,
        ]
        #expect(kept.timestamps.map { $0 / 15_000 } == numbers)
        #expect(omitted.map(\.count) == [235, 235, 18, 215])
    }

    @Test func `a block of one window has none, and the version of a block stays`() throws {
        let window = Self.series.map { labels, samples in
            var samples = samples
            samples.removeAll { $0 >= 2 * Self.hour }
            return (labels, samples)
        }
        #expect(try !Self.build(window, hours: 2).openDirectory().hasSummaries)
        let directory = try Self.build(Self.series).openDirectory()
        #expect(directory.hasSummaries && directory.version == BlockLayout.floatsVersion)
    }

    @Test(
        arguments: Effort.quick(
            [300_000, 3_600_000],
            thorough: [15_000, 60_000, 300_000, 3_600_000]
        ) as [Int64],
        [0, 1, 3, 1000]
    )
    func `a block grows by at most a tenth`(interval: Int64, speed: Int) throws {
        var random = SeededGenerator(seed: UInt64(speed))
        let series = (0..<Int(interval < 60_000 ? 30 : 200)).map {
            number -> (Labels, SampleColumns) in
            let times = Array(stride(from: Int64(number), to: 24 * Self.hour, by: Int(interval)))
            var value = 0
            let values = times.map { _ in
                value += Int(random.next(upperBound: UInt64(number % 8 == 0 ? 2 : speed + 1)))
                return Double(value)
            }
            return (
                ["__name__": "m", "n": "\(1000 + number)"],
                SampleColumns(timestamps: times, values: values)
            )
        }
        let block = try Self.build(series, hours: 24)
        let directory = try block.openDirectory()
        let size = directory.summarySize?.storedSize ?? 0
        #expect(size <= (block.body.count - size) / 10)
        #expect(Self.damage(of: block) == [])
        if speed == 1000, interval <= 300_000 { #expect(directory.hasSummaries) }
    }

    @Test(arguments: [1023, 1024])
    func `a large flushed block has only the times`(count: Int) throws {
        var builder = BlockBuilder(range: TimeRange(start: 0, end: 2 * Self.hour))
        for number in (0..<count).reversed() {
            let labels: Labels = ["__name__": "m", "n": "\(number)"]
            let times = (0..<20).map { Int64($0 * 15_000 + number / 100) }
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: Self.seed, labels: labels),
                timestamps: times,
                values: (0..<20).map {
                    $0 == number % 500 ? StaleMarker.value : Double($0 * number)
                }
            )
        }
        let block = try builder.finish()
        let directory = try block.openDirectory()
        #expect(!directory.hasSummaries && directory.summaryTimePages.isEmpty == (count < 1024))
        #expect(Self.damage(of: block) == [])
    }

    @Test func `pages that save the fewest samples are dropped first`() throws {
        var random = SeededGenerator(seed: 1)
        let series = (0..<130).map { number -> (Labels, SampleColumns) in
            let times = Array(
                stride(from: 5, to: 24 * Self.hour, by: number < 120 ? 100_000 : 15_000)
            )
            var values = times.map { _ in Double.random(in: 0...1, using: &random) }
            // Give the first 120 series many staleness markers. A summary has to keep each marker and its neighbours,
            // so the summaries of these series save few samples.
            for index in stride(from: 0, to: number < 120 ? values.count : 0, by: 12) {
                values[index] = StaleMarker.value
            }
            return (
                ["__name__": "m", "n": "\(1000 + number)"],
                SampleColumns(timestamps: times, values: values)
            )
        }
        let block = try Self.build(series, hours: 24)
        let present = try series.indices.map {
            try !Self.summary($0, .maximum, of: block).0.isEmpty
        }
        #expect(present.contains(false) && present.suffix(10).allSatisfy(\.self))
        #expect(Self.damage(of: block) == [])
    }

    @Test
    func `summaries with any byte changed are refused, found by verification, or say the same`()
        throws
    {
        let block = try Self.build(Self.series)
        let directory = try block.openDirectory()
        let all = try Self.selection(of: block)
        let pages = try BlockSummaries(directory: directory, rows: [0, 1]).neededPages.map {
            needed in
            (
                needed.page,
                try needed.page.open(
                    Array(block.body[needed.range]),
                    with: PageDecompressor(for: needed.page.location)
                )
            )
        }
        var (tried, noticed) = (0, 0)
        for changed in pages.indices {
            for (offset, change) in Effort.sample(pages[changed].1.indices, every: 3).flatMap({
                [($0, 0x01), ($0, 0x80), ($0, 0xFF)]
            }) {
                var pages = pages
                pages[changed].1[offset] ^= UInt8(change)
                tried += 1
                do {
                    var summaries = BlockSummaries(directory: directory, rows: [0, 1])
                    summaries.supply(try pages.map { try Self.open($1, as: $0, directory) })
                    let found = try zip(all, Self.series).compactMap {
                        try summaries.contradiction(of: $0, $1.1)
                    }
                    if !found.isEmpty { noticed += 1 }
                } catch {
                    noticed += 1
                }
            }
        }
        // A few changes go unnoticed: those that mark a row as having no summary, that overstate the longest distance
        // between samples, or that affect only padding bits.
        #expect(noticed > tried * 95 / 100, "\(noticed) of \(tried)")
    }

    private static func build(
        _ series: [(Labels, SampleColumns)],
        hours: Int64 = 3
    ) throws -> EncodedBlock {
        var builder = try SortedBlockBuilder(
            range: TimeRange(start: 0, end: hours * hour),
            labelNames: [Array("n".utf8)],
            version: BlockLayout.floatsVersion,
            compressionLevel: 1
        )
        for (labels, samples) in series {
            try builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: seed, labels: labels),
                samples: samples
            )
        }
        return try builder.finish()
    }

    private static func damage(of block: EncodedBlock) -> [BlockDamage] {
        let verification = BlockVerificationTests.verify(
            block.body,
            BlockVerificationTests.example("", block, seed)
        )
        #expect(verification.checkedSize == block.body.count)
        return verification.damage
    }

    private static func selection(of block: EncodedBlock) throws -> [BlockSeries] {
        var selection = BlockSelection(
            directory: try block.openDirectory(),
            matchers: [],
            seed: seed
        )
        try selection.supply(block.read(selection.need))
        return selection.series
    }

    /// Returns the kept samples and the omitted runs in the summary of a row; both are empty if the row has no summary.
    private static func summary(
        _ row: Int,
        _ fact: SummaryFact,
        of block: EncodedBlock
    ) throws -> (SampleColumns, [OmittedSamples]) {
        let directory = try block.openDirectory()
        var summaries = BlockSummaries(directory: directory, rows: [row])
        let pages = summaries.neededPages
        summaries.supply(try pages.open(block.read(pages.map(\.range)), directory: directory))
        var (columns, omitted) = (SampleColumns(), [OmittedSamples]())
        if let position = try summaries.position(
            of: selection(of: block)[row],
            slot: .day,
            needs: []
        ) {
            try summaries.decode(position, fact, into: &columns, &omitted)
        }
        return (columns, omitted)
    }

    /// Opens bytes as if they were a page that is not compressed, with the right checksum.
    private static func open(
        _ bytes: [UInt8],
        as page: BlockPage,
        _ directory: BlockDirectory
    ) throws -> OpenPage {
        let replaced = BlockPage(
            section: page.section,
            index: page.index,
            range: 0..<bytes.count,
            size: bytes.count,
            checksum: PageChecksum.of(bytes),
            items: page.items,
            isSummary: true
        )
        return try NeededPage(page: replaced).open(bytes, directory: directory)
    }
}
