import ClusterInterface
import MetricsModel
import PromQL
import Synchronization
import TestSupport
import Testing

@testable import Querying

/// Checks that every kind of read waits for an outdated copy of the ring to be refreshed, and so misses no ingester.
@Suite struct CurrentRingTests {
    enum Read: CaseIterable {
        case samples, count, series, labelNames, labelValues, exemplars, metadata
        case cardinality, remoteRead, federation, days, estimate, deletionPreview
    }

    enum Cause: CaseIterable { case outdated, wentBack }

    /// A ring that is empty until it is repaired.
    private final class Ring: IngesterDirectory {
        let cause: Cause
        /// 0 while the ring is empty.
        let revision = Atomic(0)

        init(_ cause: Cause) { self.cause = cause }

        func readers() -> ReadSet {
            let isWhole = revision.load(ordering: .relaxed) > 0
            return FixedDirectory(ingesters: isWhole ? [ingester] : []).readers()
        }

        func refresh() async throws { repair(.outdated) }

        func repair(_ repaired: Cause) {
            if cause == repaired { revision.store(1, ordering: .relaxed) }
        }
    }

    @Test(arguments: Read.allCases, Cause.allCases)
    func `a read has the data of ingesters that the copy lacked when it began`(
        read: Read,
        cause: Cause
    ) async throws {
        let ring = Ring(cause)
        var settings = QueryingSettings()
        settings.losses = LossCopy(
            store: LossCopyTests.Store(),
            maximumAge: .max,
            revision: { ring.revision.load(ordering: .relaxed) },
            uptime: { 0 }
        )
        settings.awaitStoreCheck = { ring.repair(.wentBack) }
        let querier = Querier(
            settings: settings,
            directory: ring,
            store: MemoryStore(),
            workers: InlineWorkers(),
            clock: ManualClock()
        )
        #expect(try await findsData(read, querier))
        #expect(try await !findsData(read, Querier(FixedDirectory())))
    }

    private func findsData(_ read: Read, _ querier: Querier) async throws -> Bool {
        let (tenants, range) = (TenantSet(.anonymous), TimeRange(start: 0, end: 2000))
        let matchers = [try LabelMatcher(name: "__name__", operation: .equal, value: "m")]
        let taken = CallList()
        let noFile: @Sendable () throws -> any ScratchFile = { throw QueryError.cancelled }
        switch read {
        case .samples: return try await !querier.query(QueryRequest("m", at: 1000)).text.isEmpty
        case .count:
            return try await !querier.query(QueryRequest("count(m)", at: 1000)).text.isEmpty
        case .series:
            return try await !querier.series(of: tenants, matching: [matchers], in: range).isEmpty
        case .labelNames:
            return try await !querier.labelNames(of: tenants, matching: [], in: range).isEmpty
        case .labelValues:
            return try await !querier.labelValues("__name__", of: tenants, matching: [], in: range)
                .isEmpty
        case .exemplars:
            return try await !querier.exemplars(of: tenants, matching: [matchers], in: range)
                .isEmpty
        case .metadata:
            return try await !querier.metadata(of: tenants, metric: nil, in: range).isEmpty
        case .cardinality:
            return try await querier.seriesStatistics(of: tenants, in: range, limit: 1).seriesCount
                > 0
        case .remoteRead:
            _ = try await querier.seriesReader.readSeries(
                of: tenants,
                matching: matchers,
                in: range,
                newFile: noFile
            ) { _, _, _ in
                taken.add("series")
            }
            return !taken.all.isEmpty
        case .federation:
            _ = try await querier.seriesReader.newestSamples(
                of: tenants,
                matching: [matchers],
                at: 1000,
                newFile: noFile
            ) { _ in
                taken.add("sample")
            }
            return !taken.all.isEmpty
        case .days: return try await !querier.storage.days(of: .anonymous).isEmpty
        case .estimate:
            return try await querier.explain(QueryRequest("m", at: 1000)).estimates.first?
                .seriesCount == 1
        case .deletionPreview:
            return try await querier.preview(of: .anonymous, matching: [matchers], in: range)
                .seriesCount > 0
        }
    }
}

private let ingester = MemoryIngester(
    data: [.anonymous: [.init(labels: labels, samples: [(1000, 1)])]],
    exemplars: [
        .anonymous: [
            SelectedExemplars(
                labels: labels,
                exemplars: [Exemplar(labels: labels, timestamp: 1000, value: 1)]
            )
        ]
    ],
    metadata: [.anonymous: [SeenMetadata(MetricMetadata(name: "m", kind: .gauge), lastSeen: 1000)]]
)
private let labels: Labels = ["__name__": "m"]
