import BlockFormat
import ChunkCoding
import ClusterInterface
import MetricsModel
import PromQL
import TestSupport

@testable import Querying

/// Three days of random series with many edge cases, stored once in blocks with summaries and once without.
struct MadeUpDays {
    typealias Series = (labels: Labels, samples: SampleColumns)

    static let hour: Int64 = 3_600_000
    static let day = 24 * hour
    static let dayCount: Int64 = 3

    /// The start of the first day in milliseconds; for some seeds it is before 1970.
    let start: Int64
    let summarized = MemoryStore()
    let plain = MemoryStore()
    private(set) var recent: [Series] = []
    private var random: SeededGenerator
    private var blockCount: UInt64 = 0

    init(seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        start = (seed.isMultiple(of: 4) ? -2 : 20_000) * Self.day
        let all = (0..<24).map { series($0) }
        for day in 0..<Self.dayCount {
            let range = TimeRange(start: start + day * Self.day, end: start + (day + 1) * Self.day)
            let parts = all.map { (labels: $0.labels, samples: Self.part($0.samples, range)) }
            try store(parts + (0..<8).map { noise($0, range) }, range)
            guard day == 1 else { continue }
            try store(late(parts.suffix(3), range), range)
            recent = late(parts.dropLast(3).suffix(2), range)
        }
        let end = start + Self.dayCount * Self.day
        for one in all.prefix(12) {
            recent.append((one.labels, Self.part(one.samples, TimeRange(start: end, end: .max))))
        }
        recent.append((all[12].labels, histograms(from: end + 5)))
        recent.removeAll { $0.samples.isEmpty }
    }

    // MARK: Series

    private mutating func series(_ number: Int) -> Series {
        var labels = LabelsBuilder()
        labels.set("__name__", number.isMultiple(of: 3) ? "level" : "calls_total")
        labels.set("n", String(100 + number))
        labels.set("le", ["1", "2", "5", "+Inf"][number % 4])
        labels.set("pod", "p\(number / 4)")
        var samples = SampleColumns()
        samples.timestamps = timestamps()
        samples.values =
            number.isMultiple(of: 3)
            ? gauge(samples.timestamps.count) : counter(samples.timestamps.count)
        for index in samples.values.indices {
            let isBeforePause =
                index + 1 == samples.values.count
                || samples.timestamps[index + 1] - samples.timestamps[index] > Self.hour
            if chance(isBeforePause ? 2 : 3000) { samples.values[index] = StaleMarker.value }
        }
        if number == 4 {
            samples.startTimestamps = samples.timestamps.map { $0 / Self.hour * Self.hour - 1 }
        }
        if number == 5 {
            samples.removeAll { (30 * Self.hour..<31 * Self.hour).contains($0 - start) }
            samples.histograms = histograms(from: start + 30 * Self.hour + 7).histograms
        }
        return (labels.build(), samples)
    }

    /// Returns the timestamps of one series, with a random start, end, interval and pauses.
    ///
    /// The interval divides an hour, so samples fall exactly on full hours, unless the series has an offset or jitter.
    private mutating func timestamps() -> [Int64] {
        let interval = pick(
            [15_000, 30_000, 60_000, 60_000, 90_000, 300_000, 1_800_000] as [Int64]
        )
        let length = Self.dayCount * Self.day + 2 * Self.hour
        let jitter = pick([0, 0, 3, 900] as [Int64])
        var time = start + (chance(3) ? number(0..<length / interval) * interval : 0)
        time += pick([0, 1, interval - 1, number(0..<interval)])
        let end = chance(3) ? time + number(1..<length) : start + length
        var times: [Int64] = []
        while time < min(end, start + length) {
            times.append(time + number(0..<jitter + 1))
            time += interval * (chance(700) ? number(2..<pick([4, 30, 400])) : 1)
        }
        return times
    }

    private mutating func counter(_ count: Int) -> [Double] {
        let (resets, speed) = (pick([100_000, 1000, 1000, 40]), pick([1, 2, 100] as [Int64]))
        let unit = pick([1, 0.1, 1 / 3.0])
        var value = 0.0
        return (0..<count).map { _ in
            value = (chance(resets) ? 0 : value) + Double(number(0..<speed)) * unit
            return chance(30_000) ? pick([.nan, .infinity, -0.0]) : value
        }
    }

    private mutating func gauge(_ count: Int) -> [Double] {
        let values = pick(
            [
                [0, -0.0], [0, -0.0, 1], [0, -0.0, -1], [.nan, .nan, .nan, 7], [.nan, -.nan],
                [.infinity, -.infinity, .nan, 1, 2], (0..<5000).map { Double($0) / 7 },
            ] as [[Double]]
        )
        let steadiness = pick([1, 1, 50, 2000])
        var value = values[0]
        return (0..<count).map { _ in
            if chance(steadiness) { value = pick(values) }
            return value
        }
    }

    private func histograms(from first: Int64) -> SampleColumns {
        let values = (1...3).map { Histogram(zeroCount: Double($0), count: Double($0), sum: 1) }
        return SampleColumns(
            histograms: HistogramColumns(
                timestamps: [first, first + 60_000, first + 120_000],
                values: values
            )
        )
    }

    /// Returns a series of random values that only serves to enlarge a block.
    ///
    /// Summaries may add at most a tenth to a block's size, so a small block would lose those of the other series.
    private mutating func noise(_ number: Int, _ range: TimeRange) -> Series {
        let times = Array(stride(from: range.start, to: range.end, by: 30_000))
        let values = times.map { _ in Double.random(in: 0...1e9, using: &random) }
        return (
            ["__name__": "noise", "n": "\(number)"],
            SampleColumns(timestamps: times, values: values)
        )
    }

    /// Returns two hours of late samples for each series, within the day `range`.
    ///
    /// The late samples fall between the existing ones, and some may have the same timestamp as an existing one.
    private mutating func late(_ series: ArraySlice<Series>, _ range: TimeRange) -> [Series] {
        series.map { one in
            let first = range.start + number(1..<20) * Self.hour
            let times = Array(stride(from: first, to: first + 2 * Self.hour, by: 20_000))
            return (one.labels, SampleColumns(timestamps: times, values: counter(times.count)))
        }
    }

    private static func part(_ samples: SampleColumns, _ range: TimeRange) -> SampleColumns {
        var part = samples
        part.removeAll { !range.contains($0) }
        return part
    }

    private mutating func store(_ series: [Series], _ range: TimeRange) throws {
        let series = series.filter { !$0.samples.isEmpty }.sorted { $0.labels < $1.labels }
        var builder = BlockBuilder(range: range)
        var sorted = try SortedBlockBuilder(
            range: range,
            labelNames: ["le", "n", "pod"].map { Array($0.utf8) },
            version: BlockLayout.version,
            compressionLevel: 1
        )
        for (labels, samples) in series {
            let fingerprint = Fingerprint(seed: TenantSeed(.anonymous), labels: labels)
            builder.add(labels: labels, fingerprint: fingerprint, samples: samples)
            try sorted.add(labels: labels, fingerprint: fingerprint, samples: samples)
        }
        blockCount += 1
        plain.add(try builder.finish(), number: blockCount)
        summarized.add(try sorted.finish(), number: blockCount)
    }

    // MARK: Chance

    mutating func chance(_ oneIn: Int) -> Bool { random.next(upperBound: UInt64(oneIn)) == 0 }

    mutating func number(_ range: Range<Int64>) -> Int64 { Int64.random(in: range, using: &random) }

    mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int.random(in: values.indices, using: &random)]
    }
}

/// An ingester that holds samples of any kind, and can also return the newest float sample of each series.
struct ColumnsIngester: IngesterClient, IngesterDirectory {
    let all: [MadeUpDays.Series]

    func readers() -> ReadSet {
        ReadSet(
            members: [ReadSet.Member(instance: "one", domain: 0, client: self)],
            missing: [],
            tolerated: 0
        )
    }

    func select(_ request: SelectRequest) -> [SelectedSeries] {
        matching(request).map { labels, samples in
            var chunks =
                samples.timestamps.isEmpty ? [] : [samples.floatChunk(samples.timestamps.indices)]
            samples.appendHistogramChunks(samples.histograms.timestamps.indices, to: &chunks)
            return SelectedSeries(labels: labels, chunks: chunks)
        }
    }

    func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        let found = matching(read.request)
        guard case .newestSamples(let names) = read.content,
            found.allSatisfy(\.samples.histograms.isEmpty)
        else { return .unsupported }
        var newest = NewestSamples()
        for (labels, samples) in found {
            guard let index = samples.timestamps.lastIndex(where: read.request.range.contains)
            else { continue }
            let isStale = StaleMarker.isMarker(samples.values[index])
            newest.groups.append(isStale ? NewestSamples.stale : UInt32(newest.labels.count))
            newest.labels.append(labels.keeping(LabelNameSet(names)))
            newest.fingerprints.append(Fingerprint(seed: TenantSeed(.anonymous), labels: labels))
            newest.times.append(samples.timestamps[index])
        }
        try await take(.newest(newest))
        return .complete(hasFlushedLately: true)
    }

    private func matching(_ request: SelectRequest) -> [MadeUpDays.Series] {
        all.filter { labels, samples in
            request.matchers.allMatch(labels)
                && (samples.timestamps + samples.histograms.timestamps).contains(
                    where: request.range.contains
                )
        }.sorted { $0.labels < $1.labels }
    }

    func write(_ batch: WriteBatch) throws -> WriteAnswer {
        throw IngesterError.notAcceptingWrites(state: "a test")
    }

    func series(_ request: SelectRequest) -> [Labels] { matching(request).map(\.labels) }

    func labelNames(_ request: SelectRequest) -> [String] { [] }

    func labelValues(_ name: String, _ request: SelectRequest) -> [String] { [] }

    func exemplars(_ request: SelectRequest) -> [SelectedExemplars] { [] }

    func metadata(_ request: MetadataRequest) -> [SeenMetadata] { [] }
}
