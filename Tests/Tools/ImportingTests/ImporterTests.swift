import BlockFormat
import ClusterInterface
import Compaction
import EmbeddedStorage
import Importing
import MetricsModel
import StorageSchema
import TestSupport
import Testing

@testable import StorageFixtures

/// What an import takes from its source.
struct ImporterTests {
    private let up: Labels = ["__name__": "up", "job": "a"]
    private let down: Labels = ["__name__": "down", "job": "b"]

    @Test func `each day becomes one merged block with all kinds of samples`() async throws {
        try await ImportRig.with { rig throws in
            var floats = ImportRig.hourly(up, 0..<48)
            floats.samples.startTimestamps = floats.samples.timestamps.map { $0 - 5 }
            floats.samples.values[3] = StaleMarker.value
            floats.exemplars = [
                Exemplar(labels: ["trace": "1"], timestamp: ImportRig.start, value: 1)
            ]
            var histograms = SourceSeries(labels: down, samples: SampleColumns())
            for time in floats.samples.timestamps {
                let buckets = Histogram.Buckets(indexes: [1], counts: [Double(time)])
                histograms.samples.histograms.append(
                    timestamp: time,
                    value: Histogram(positive: buckets)
                )
            }
            let source = MemorySource([floats, histograms])
            source.metadata = [MetricMetadata(name: "up", kind: .gauge, help: "Is up.")]
            let counts = try await rig.run(source).counts
            #expect((counts.samples, counts.exemplars, counts.blocks) == (96, 1, 2))
            let stored = try await rig.stored()
            #expect(stored[up]?.samples.comparable == floats.samples.comparable)
            #expect(stored[up]?.exemplars == floats.exemplars)
            #expect(stored[down]?.samples.comparable == histograms.samples.comparable)
            for block in try await rig.blocks() {
                #expect(block.level == CompactionPlan.dayLevel)
                let directory = try await rig.directory(of: block)
                let pages = try await rig.store.read(
                    block,
                    ranges: directory.metadataPagesNeeded.map(\.range)
                )
                #expect(try directory.metadata(in: pages) == source.metadata)
            }
            #expect(rig.progress == rig.progress.sorted() && rig.progress.last == 1)
        }
    }

    @Test(arguments: [1, 2000, 1 << 20])
    func `pieces in any order give the same series, however little memory there is`(
        memory: Int
    ) async throws {
        try await ImportRig.with { rig throws in
            var random = SeededGenerator(seed: UInt64(memory))
            var pieces: [SourceSeries] = []
            var expected: [Labels: [Int64: Double]] = [:]
            for number in 0..<300 {
                // Blocks sort series by metric name first. `A` sorts before `__name__`, so the order of the label sets
                // differs from the order in a block.
                let labels: Labels = [
                    "A": "\(Int.random(in: 0..<5, using: &random))",
                    "__name__": "m\(Int.random(in: 0..<5, using: &random))",
                ]
                let times = (0..<4).map { _ in ImportRig.start + .random(in: 0..<40, using: &random)
                }
                let samples = SampleColumns(
                    timestamps: times,
                    values: times.map { _ in Double(number) }
                )
                pieces.append(SourceSeries(labels: labels, samples: samples))
                for time in times where expected[labels]?[time] == nil {
                    expected[labels, default: [:]][time] = Double(number)
                }
            }
            rig.settings.sortMemory = memory
            rig.settings.compaction.maximumSeries = 10
            let counts = try await rig.run(pieces).counts
            #expect(counts.samples + counts.repeated == 1200)
            #expect(try await rig.blocks().map(\.seriesCount).sorted() == [5, 10, 10])
            let stored = try await rig.stored().mapValues {
                Dictionary(uniqueKeysWithValues: zip($0.samples.timestamps, $0.samples.values))
            }
            #expect(stored == expected)
            rig.settings.journalPath = nil
            #expect(try await rig.run(pieces).counts.known == counts.samples)
        }
    }

    @Test func `selectors see external labels, and labels are dropped before others are added`()
        async throws
    {
        try await ImportRig.with { rig throws in
            var series = [ImportRig.hourly(up, 0..<48), ImportRig.hourly(down, 0..<48)]
            series[0].externalLabels = ["cluster": "x", "job": "outer", "zone": "1"]
            rig.settings.selectors = [[LabelMatcher(name: "cluster", equals: "x")]]
            rig.settings.droppedLabels = ["cluster"]
            rig.settings.addedLabels = ["cluster": "y", "zone": "2"]
            rig.settings.range = TimeRange(
                start: ImportRig.start + 23 * ImportRig.hour,
                end: ImportRig.start + 26 * ImportRig.hour
            )
            #expect(try await rig.run(series).counts.samples == 3)
            let labels: Labels = ["__name__": "up", "cluster": "y", "job": "outer", "zone": "1"]
            #expect(try await rig.hours(of: labels) == [23, 24, 25])
        }
    }

    @Test func `a label that HA deduplication would remove is pointed out`() async throws {
        try await ImportRig.with { rig throws in
            var limits = TenantLimits()
            limits.acceptHASamples = true
            rig.settings.limits = LimitsTable(defaults: limits)
            rig.settings.addedLabels = ["__replica__": "a"]
            _ = try await rig.run([ImportRig.hourly(up, 0..<48)])
            #expect(rig.events.count { "\($0)".contains("--drop-label __replica__") } == 1)
        }
    }

    @Test func `each tenant of a source gets its own, and one can be chosen`() async throws {
        try await ImportRig.with { rig throws in
            let (one, other) = (try TenantID("one"), try TenantID("other"))
            let source = MemorySource([])
            source.series = [
                one: [ImportRig.hourly(up, 0..<2)], other: [ImportRig.hourly(down, 0..<3)],
            ]
            rig.settings.tenant = one
            #expect(try await rig.run(source).counts.samples == 2)
            rig.settings.tenant = nil
            #expect(try await rig.run(source).counts.samples == 3)
            #expect(try await Array(rig.stored(of: one).keys) == [up])
            #expect(try await Array(rig.stored(of: other).keys) == [down])
            await #expect(throws: ImportError.noTenant) {
                try await rig.run([ImportRig.hourly(up, 0..<2)])
            }
        }
    }

    @Test func `what is too old or in the future is counted and not stored`() async throws {
        try await ImportRig.with { rig throws in
            var limits = TenantLimits()
            limits.retentionMilliseconds = 2 * ImportRig.day
            rig.settings.limits = LimitsTable(defaults: limits)
            let counts = try await rig.run([ImportRig.hourly(up, 0..<300)]).counts
            #expect(try await rig.hours(of: up) == Array(204...252))
            #expect((counts.expired, counts.future) == (12, 11))
            #expect(
                rig.events.starts(with: [
                    .expired(.anonymous, days: 8, before: ImportRig.now - 2 * ImportRig.day),
                    .future(.anonymous, days: 2, after: ImportRig.now + 600_000),
                ])
            )
            // The block of the last day has only level 1, because ingesters still add blocks to that day.
            #expect(try await rig.blocks().map(\.level) == [2, 2, 1])
        }
    }

    @Test func `what a retention rule hides is stored and counted`() async throws {
        try await ImportRig.with { rig throws in
            var limits = TenantLimits()
            let matchers = [LabelMatcher(name: Labels.metricName, equals: up.name)]
            limits.retentionRules = [
                RetentionRule(selector: up.name, matchers: matchers, period: 2 * ImportRig.day)
            ]
            rig.settings.limits = LimitsTable(defaults: limits)
            let series = [up, ["__name__": "kept"]].map { ImportRig.hourly($0, 190..<210) }
            let counts = try await rig.run(series).counts
            #expect((counts.samples, counts.hidden, counts.expired) == (40, 14, 0))
        }
    }

    @Test func `times before 1970 are stored, and the ends of 64 bits are left out`() async throws {
        try await ImportRig.with { rig throws in
            let times: [Int64] = [.min, -ImportRig.day - 1, -1, 0, .max - 1]
            let samples = SampleColumns(timestamps: times, values: [1, 2, 3, 4, 5])
            try await rig.run([SourceSeries(labels: up, samples: samples)])
            #expect(try await rig.stored()[up]?.samples.values == [2, 3, 4])
            #expect(rig.events.count == 5)
        }
    }

    @Test func `refused series and invalid histograms are named, and the rest is stored`()
        async throws
    {
        struct Refusal: Error {}
        try await ImportRig.with { rig throws in
            rig.settings.checkLabels = { labels, _ in if labels.name == "down" { throw Refusal() } }
            var good = ImportRig.hourly(up, 0..<2)
            good.samples.histograms.append(
                timestamp: ImportRig.start + 1,
                value: Histogram(schema: 99)
            )
            good.exemplars = [
                Exemplar(labels: .empty, timestamp: ImportRig.start, value: 1),
                Exemplar(
                    labels: ["a": "b"],
                    timestamp: ImportRig.start + 9 * ImportRig.hour,
                    value: 1
                ),
            ]
            let unsorted = Labels(unchecked: up.key + up.key)
            let series = [good, ImportRig.hourly(down, 0..<3), ImportRig.hourly(unsorted, 0..<4)]
            let report = try await rig.run(series)
            let counts = report.counts
            #expect(
                (counts.samples, counts.refused, counts.invalid, counts.lostExemplars) == (
                    2, 7, 1, 2
                )
            )
            #expect(report.failures == 3)
            #expect(rig.events.contains(.failure("series \(down) is left out: Refusal()")))
            rig.settings.checkLabels = { _, _ in }
            #expect(try await rig.run(series).counts.samples == 3)
        }
    }

    @Test func `a day that cannot be read stores nothing, and the others go on`() async throws {
        struct Damage: Error {}
        try await ImportRig.with { rig throws in
            let source = MemorySource([ImportRig.hourly(up, 0..<72)])
            source.afterDay = { day, _ in if day.number == 20_001 { throw Damage() } }
            let report = try await rig.run(source)
            #expect((report.days, report.failedDays, report.failures) == (2, 1, 1))
            #expect(rig.events.contains(.failed(.anonymous, day: 20_001, cause: "Damage()")))
            #expect(try await rig.hours(of: up) == Array(0..<24) + Array(48..<72))
        }
    }

    @Test func `many failures are counted, and few are shown`() async throws {
        try await ImportRig.with { rig throws in
            let source = MemorySource([ImportRig.hourly(up, 0..<1)])
            source.afterDay = { _, context in for line in 0..<500 { context.fail("line \(line)") } }
            #expect(try await rig.run(source).failures == 500)
            #expect(
                rig.events.count == 52 && rig.events[50] == .failure("further errors are not shown")
            )
        }
    }

    @Test func `a tenant whose writes are blocked gets nothing`() async throws {
        try await ImportRig.with { rig throws in
            var limits = TenantLimits()
            limits.blockWrites = true
            rig.settings.limits = LimitsTable(defaults: limits)
            #expect(try await rig.run([ImportRig.hourly(up, 0..<2)]).failures == 1)
            #expect(try await rig.blocks().isEmpty)
        }
    }

    @Test func `a dry run counts what an import stores, and changes nothing`() async throws {
        try await ImportRig.with { rig throws in
            try await rig.run([ImportRig.hourly(up, 0..<5)])
            let series = [ImportRig.hourly(up, 0..<30)]
            rig.settings.isDryRun = true
            let counted = try await rig.run(series)
            #expect(try await rig.hours(of: up) == Array(0..<5))
            rig.settings.isDryRun = false
            #expect(try await rig.run(series) == counted)
            #expect((counted.counts.samples, counted.counts.known) == (25, 5))
        }
    }

    @Test func `another source is not mixed into a stored series`() async throws {
        try await ImportRig.with { rig throws in
            rig.settings.journalPath = nil
            func shifted(_ hours: Range<Int64>) -> SourceSeries {
                var series = ImportRig.hourly(up, hours)
                series.samples.timestamps = series.samples.timestamps.map { $0 + 7000 }
                return series
            }
            try await rig.run([ImportRig.hourly(up, 0..<8), ImportRig.hourly(up, 16..<24)])
            for isDryRun in [true, false] {
                rig.settings.isDryRun = isDryRun
                let report = try await rig.run([shifted(0..<24), ImportRig.hourly(down, 0..<5)])
                #expect(
                    (report.counts.samples, report.counts.conflicting, report.failures) == (
                        5, 24, 1
                    )
                )
            }
            #expect(try await rig.run([shifted(8..<16)]).counts.samples == 8)
            rig.settings.interleaves = true
            #expect(try await rig.run([shifted(0..<8)]).counts.samples == 8)
        }
    }

    @Test func `a source with other values for the same times does not continue a series`()
        async throws
    {
        try await ImportRig.with { rig throws in
            try await rig.run([ImportRig.hourly(up, 0..<12)])
            var other = ImportRig.hourly(up, 0..<14)
            other.samples.values = other.samples.values.map { -$0 - 1 }
            let counts = try await rig.run([other]).counts
            #expect(counts.samples == 0 && counts.conflicting == 2)
            other.samples.truncate(floats: 11, histograms: 0)
            #expect(try await rig.run([other]).failures == 1)
        }
    }

    @Test func `a tenant that no query can name is pointed out`() async throws {
        try await ImportRig.with { rig throws in
            (rig.settings.tenant, rig.settings.defaultTenant) = (try TenantID("a"), .anonymous)
            try await rig.run([ImportRig.hourly(up, 0..<2)])
            #expect(rig.events.count { "\($0)".contains("auth.mode") } == 1)
        }
    }

    @Test func `without a flush, samples are stored only if they may be mixed`() async throws {
        try await ImportRig.with { rig throws in
            rig.settings.flushIngesters = { _ in throw StoreError.corrupt("nobody answers") }
            await #expect(throws: ImportError.self) {
                try await rig.run([ImportRig.hourly(up, 0..<2)])
            }
            rig.settings.interleaves = true
            #expect(try await rig.run([ImportRig.hourly(up, 0..<2)]).counts.samples == 2)
        }
    }

    @Test(arguments: [("1.0", "1"), ("1000000", "1e+06")])
    func `a bucket in two spellings is stored once`(stored: String, other: String) async throws {
        try await ImportRig.with { rig throws in
            let (first, second) = (up.setting("le", to: stored), up.setting("le", to: other))
            try await rig.run([ImportRig.hourly(first, 2..<6)])
            try await rig.run([ImportRig.hourly(second, 0..<3), ImportRig.hourly(second, 24..<25)])
            #expect(try await rig.hours(of: first) == [0, 1, 2, 3, 4, 5])
            #expect(try await rig.hours(of: second) == [24])
        }
    }

    @Test(arguments: [(2, 1), (5, 0), (2, 0)])
    func `two counters in one series get a warning, and restarts do not`(
        period: Int,
        growth: Int
    ) async throws {
        try await ImportRig.with { rig throws in
            var series = ImportRig.hourly(["__name__": "c_total"], 0..<24)
            series.samples.values = (0..<24).map { (hour: Int) in
                Double(hour % period * 1000 + hour * growth)
            }
            rig.settings.isDryRun = true
            try await rig.run([series])
            #expect(rig.events.count { "\($0)".contains("several counters") } == growth)
        }
    }
}
