import BlockFormat
import ClusterInterface
import Compaction
import EmbeddedStorage
import Foundation
import Importing
import MetricsModel
import StorageSchema

/// A store in a folder of its own, with imports into it and a way to read it.
final class ImportRig {
    static let hour: Int64 = 3_600_000
    static let day = SourceDay.milliseconds
    /// The start of the first day of most tests.
    static let start = 20_000 * day
    /// Noon, ten days later.
    static let now = start + 10 * day + 12 * hour

    let store: EmbeddedStore
    var settings: ImportSettings
    /// The events of the last import, except for progress reports.
    private(set) var events: [ImportEvent] = []
    private(set) var progress: [Double] = []

    private init(folder: String) throws {
        store = try EmbeddedStore(path: folder + "/engram.db")
        settings = ImportSettings(temporaryDirectory: folder, parseSelector: Self.selector)
        settings.tenant = .anonymous
        settings.journalPath = folder + "/cache/journal"
    }

    static func with(_ body: (ImportRig) async throws -> Void) async throws {
        let folder = FileManager.default.temporaryDirectory.path + "/engram-import-\(UUID())"
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let rig = try ImportRig(folder: folder)
        do {
            try await rig.store.migrate()
            try await body(rig)
        } catch {
            await rig.store.close()
            throw error
        }
        await rig.store.close()
    }

    /// The selectors of these tests are names of metrics.
    @Sendable static func selector(_ name: String) -> [LabelMatcher] {
        [LabelMatcher(name: Labels.metricName, equals: name)]
    }

    /// A series with a sample each hour.
    static func hourly(_ labels: Labels, _ hours: Range<Int64>) -> SourceSeries {
        SourceSeries(labels: labels, samples: .counting(hours.map { start + $0 * hour }))
    }

    @discardableResult
    func run(_ source: any ImportSource) async throws -> ImportReport {
        (events, progress) = ([], [])
        let now = { Self.now }
        let importer = Importer(source: source, store: store, settings: settings, now: now) {
            switch $0 {
            case .surveyed: break
            case .progressed(let done, _, _): self.progress.append(done)
            default: self.events.append($0)
            }
        }
        try await importer.run()
        return importer.report
    }

    @discardableResult
    func run(_ series: [SourceSeries]) async throws -> ImportReport {
        try await run(MemorySource(series))
    }

    func compact() async throws {
        let compactor = Compactor(
            settings: CompactionSettings(),
            store: store,
            workers: InlineWorkers(),
            deletions: DeletionSupport(parse: Self.selector) { _ in },
            now: { Self.now }
        )
        let failures = try await compactor.runPass().failures
        if let failure = failures.first { throw StoreError.corrupt(failure) }
    }

    func blocks(of tenant: TenantID = .anonymous) async throws -> [BlockRecord] {
        try await store.blocks(of: tenant, overlapping: .all)
    }

    func directory(of block: BlockRecord) async throws -> BlockDirectory {
        try BlockDirectory(decoding: try await store.read(block, ranges: [block.directory])[0])
    }

    /// The series of all blocks; what is stored twice is there twice.
    func stored(of tenant: TenantID = .anonymous) async throws -> [Labels: SourceSeries] {
        var all: [Labels: SourceSeries] = [:]
        for block in try await blocks(of: tenant) {
            var scan = BlockScan(
                directory: try await directory(of: block),
                seed: TenantSeed(tenant)
            )
            while !scan.isAtEnd {
                guard let labels = scan.current?.labels else {
                    try scan.supply(
                        try await store.read(block, ranges: scan.neededPages.map(\.range))
                    )
                    continue
                }
                var series = all[labels] ?? SourceSeries(labels: labels, samples: SampleColumns())
                try scan.decode(into: &series.samples)
                series.exemplars += scan.exemplars
                all[labels] = series
                try scan.advance()
            }
        }
        return all
    }

    /// The stored times of a series in hours since ``start``, ascending.
    func hours(of labels: Labels) async throws -> [Int64] {
        let times = try await stored()[labels]?.samples.timestamps ?? []
        return times.map { ($0 - Self.start) / Self.hour }.sorted()
    }
}
