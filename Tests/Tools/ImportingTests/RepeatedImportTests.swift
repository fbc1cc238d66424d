import ClusterInterface
import Compaction
import EmbeddedStorage
import Importing
import MetricsModel
import StorageSchema
import Testing

@testable import StorageFixtures

/// Tests how an import interacts with earlier imports, compaction and deletions.
struct RepeatedImportTests {
    private let up: Labels = ["__name__": "up", "job": "a"]
    private let down: Labels = ["__name__": "down", "job": "b"]

    @Test func `a repeat reads only the days that have changed, and stores only what is new`()
        async throws
    {
        try await ImportRig.with { rig throws in
            try await rig.run([ImportRig.hourly(up, 0..<30)])
            #expect(try await rig.run([ImportRig.hourly(up, 0..<30)]).passedDays == 2)
            let grown = MemorySource([ImportRig.hourly(up, 0..<50)])
            let counts = try await rig.run(grown).counts
            #expect(grown.readDays == [20_001, 20_002])
            #expect((counts.samples, counts.known) == (20, 6))
            #expect(try await rig.hours(of: up) == Array(0..<50))

            try await rig.compact()
            #expect(try await rig.blocks().map(\.level) == [2, 2, 2])
            let report = try await rig.run(grown)
            #expect((report.passedDays, report.counts.known, report.counts.samples) == (2, 24, 0))
        }
    }

    @Test func `a repeat with other flags stores what they add`() async throws {
        try await ImportRig.with { rig throws in
            let series = [ImportRig.hourly(up, 0..<10), ImportRig.hourly(down, 0..<10)]
            rig.settings.selectors = [ImportRig.selector("up")]
            rig.settings.range.end = ImportRig.start + 4 * ImportRig.hour
            #expect(try await rig.run(series).counts.samples == 4)
            rig.settings.range = .all
            #expect(try await rig.run(series).counts.samples == 6)
            rig.settings.selectors = []
            #expect(try await rig.run(series).counts.samples == 10)
            rig.settings.addedLabels = ["a": "b"]
            #expect(try await rig.run(series).counts.samples == 20)
        }
    }

    @Test func `the journal of one store says nothing about another`() async throws {
        try await ImportRig.with { first throws in
            try await first.run([ImportRig.hourly(up, 0..<10)])
            try await ImportRig.with { second throws in
                second.settings.journalPath = first.settings.journalPath
                #expect(try await second.run([ImportRig.hourly(up, 0..<10)]).counts.samples == 10)
            }
        }
    }

    @Test func `a stored value stays if the source has another`() async throws {
        try await ImportRig.with { rig throws in
            try await rig.run([ImportRig.hourly(up, 0..<1)])
            var other = ImportRig.hourly(up, 0..<2)
            other.samples.values = [7, 8]
            try await rig.run([other])
            try await rig.compact()
            #expect(try await rig.stored()[up]?.samples.values == [0, 8])
        }
    }

    @Test func `a day that was stopped between two blocks is completed`() async throws {
        try await ImportRig.with { rig throws in
            rig.settings.compaction.maximumSeries = 1
            let series = [ImportRig.hourly(up, 0..<10), ImportRig.hourly(down, 0..<10)]
            let stopped = Task { [store = rig.store, settings = rig.settings] in
                let source = MemorySource(series)
                try await Importer(
                    source: source,
                    store: store,
                    settings: settings,
                    now: { ImportRig.now }
                ) {
                    guard case .progressed(1, _, _) = $0 else { return }
                    withUnsafeCurrentTask { $0?.cancel() }
                }.run()
            }
            await #expect(throws: CancellationError.self) { try await stopped.value }
            #expect(try await rig.blocks().count == 1)
            let counts = try await rig.run(series).counts
            #expect((counts.samples, counts.known) == (10, 10))
            #expect(!rig.events.contains(.waiting(.anonymous, day: 20_000)))
        }
    }

    @Test func `two imports at once store each sample once`() async throws {
        try await ImportRig.with { rig throws in
            try await withThrowingDiscardingTaskGroup {
                [store = rig.store, settings = rig.settings] group in
                for hours in [0..<60, 10..<Int64(72)] {
                    group.addTask {
                        let source = MemorySource([ImportRig.hourly(up, hours)])
                        try await Importer(
                            source: source,
                            store: store,
                            settings: settings,
                            now: { ImportRig.now }
                        ) { _ in }.run()
                    }
                }
            }
            #expect(try await rig.hours(of: up) == Array(0..<72))
        }
    }

    @Test func `a pending deletion holds its days back`() async throws {
        try await ImportRig.with { rig throws in
            let range = TimeRange(start: .min, end: ImportRig.start + 1)
            let deletion = try await rig.store.order([], of: .anonymous, in: range)
            try await rig.run([ImportRig.hourly(up, 0..<26)])
            let cause = "\(ImportError.pendingDeletion(deletion.number))"
            #expect(rig.events.first == .failed(.anonymous, day: 20_000, cause: cause))
            #expect(try await rig.hours(of: up) == [24, 25])
        }
    }

    @Test(arguments: [[], ["up"]], [false, true])
    func `deleted samples come back, which is counted`(
        selectors: [String],
        isProcessed: Bool
    ) async throws {
        try await ImportRig.with { rig throws in
            let series = [ImportRig.hourly(up, 0..<10), ImportRig.hourly(down, 0..<10)]
            try await rig.run(series)
            let deletion = try await rig.store.order(selectors, of: .anonymous, in: .all)
            try await rig.store.advance(deletion, to: .stored)
            if isProcessed { try await rig.compact() }
            let counts = try await rig.run(series).counts
            #expect(
                counts.samples == (selectors.isEmpty ? 20 : 10)
                    && counts.undeleted == counts.samples
            )
            try await rig.compact()
            #expect(try await rig.store.tenantsWithDeletions().isEmpty)
            #expect(try await rig.hours(of: up) == Array(0..<10))
            #expect(try await rig.hours(of: down) == Array(0..<10))
        }
    }

    @Test func `replicas fill each other's gaps, in one import or in two`() async throws {
        try await ImportRig.with { rig throws in
            let times = (0..<5760).map { ImportRig.start + $0 * 15_000 }
            let first = SampleColumns.counting(times[..<100] + times[200...])
            let second = SampleColumns.counting(times.map { $0 + 4000 })
            let pair = [
                SourceSeries(labels: up, externalLabels: ["replica": "b"], samples: second),
                SourceSeries(labels: up, externalLabels: ["replica": "a"], samples: first),
            ]
            rig.settings.droppedLabels = ["replica"]
            let counts = try await rig.run(pair).counts
            #expect((counts.samples, counts.redundant) == (5760, 5660))
            rig.settings.journalPath = nil
            #expect(try await rig.run(pair).counts.samples == 0)

            rig.settings.droppedLabels = []
            try await rig.run([SourceSeries(labels: down, samples: first)])
            rig.settings.fillsGaps = true
            #expect(
                try await rig.run([SourceSeries(labels: down, samples: second)]).counts.samples
                    == 100
            )
        }
    }

    @Test func `dropping a label of many series is refused`() async throws {
        try await ImportRig.with { rig throws in
            rig.settings.droppedLabels = ["pod"]
            try await rig.run(
                (0..<65).map { ImportRig.hourly(up.setting("pod", to: "\($0)"), 0..<1) }
            )
            let cause = "\(ImportError.tooManyReplicas(up, limit: 64))"
            #expect(rig.events == [.failed(.anonymous, day: 20_000, cause: cause)])
        }
    }
}
