import ClusterInterface
import EmbeddedStorage
import Ingestion
import MetricsModel
import PromQL
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Querying
@testable import StorageFixtures

/// Every kind of read obeys every rule of a tenant, in the memory of ingesters and in blocks.
///
/// The tenant has two series, of which the older one is hidden by the rule under test.
@Suite(.timeLimit(.minutes(5))) struct TenantReadTests {
    enum Read: CaseIterable {
        case query, count, series, firstSeries, labelNames, labelValues, exemplars
        case statistics, nameCounts, valueCounts, activeSeries, remoteRead, federation
    }

    enum Rule: CaseIterable {
        case none, tokenSelector, retention, retentionRule, deletion, loss, memory, deadline,
            blocked
    }

    private static let hour: Int64 = 3_600_000
    private static let now = 500_000 * hour
    private static let range = TimeRange(start: now - 6 * hour, end: now + 1)
    private static let metric = [LabelMatcher(name: "__name__", equals: "m")]

    @Test(arguments: Rule.allCases, [(1, false), (3, false), (3, true)])
    func `all reads obey a rule`(rule: Rule, cluster: (count: Int, isFlushed: Bool)) async throws {
        try await StoreFixture.with { place in
            let group = try await IngesterGroup(
                count: cluster.count,
                in: place.folder,
                store: place.store,
                now: Self.now
            )
            defer { group.close() }
            try await Self.write(to: group, isFlushed: cluster.isFlushed)
            let (querier, tenants) = try await Self.querier(with: rule, group, place.store)
            for read in Read.allCases {
                let result = await Task { try await Self.seriesCount(read, of: tenants, querier) }
                    .result
                switch (rule, result) {
                case (.memory, .failure(QueryError.evaluation(.outOfMemory))),
                    (.deadline, .failure(QueryError.timeout)),
                    (.blocked, .failure(QueryError.limit)):
                    break
                case (.none, .success(let answer)), (.loss, .success(let answer)):
                    #expect(answer.value == 2, "\(read)")
                    #expect(
                        answer.warnings.count == (rule == .loss ? 1 : 0),
                        "\(read): \(answer.warnings)"
                    )
                case (.tokenSelector, .success(let answer)), (.retention, .success(let answer)),
                    (.retentionRule, .success(let answer)), (.deletion, .success(let answer)):
                    #expect(answer.value == 1 && answer.warnings.isEmpty, "\(read): \(answer)")
                default: Issue.record("\(read): \(result)")
                }
            }
        }
    }

    private static func write(to group: IngesterGroup, isFlushed: Bool) async throws {
        for (name, time) in [("hidden", now - 5 * hour), ("kept", now - hour)] {
            let labels = Labels([("__name__", "m"), ("n", name), ("only_\(name)", "x")])
            var batch = WriteBatch(tenant: .anonymous)
            batch.fingerprints = [Fingerprint(seed: TenantSeed(.anonymous), labels: labels)]
            (batch.keys, batch.keyEnds) = (labels.key, [UInt32(labels.key.count)])
            (batch.timestamps, batch.values, batch.sampleEnds) = ([time], [1], [1])
            (batch.exemplars, batch.exemplarEnds) = (
                [Exemplar(labels: ["id": "1"], timestamp: time, value: 1)], [1]
            )
            for ingester in group.ingesters {
                #expect(try await ingester.write(batch).refusals.isEmpty)
            }
        }
        guard isFlushed else { return }
        for (number, ingester) in group.ingesters.enumerated() {
            #expect(await ingester.flushAll().failures.isEmpty)
            // Exemplars stay in memory after a flush. Restart the ingester, so that reads get them only from blocks.
            try await group.restart(number)
        }
    }

    private static func querier(
        with rule: Rule,
        _ group: IngesterGroup,
        _ store: EmbeddedStore
    ) async throws -> (Querier, TenantSet) {
        var settings = QueryingSettings()
        settings.lookbackDelta = 6 * hour
        settings.losses = LossCopy(store: store, maximumAge: 0, revision: { 0 }, uptime: { 0 })
        var limits = TenantLimits()
        var visible: [LabelMatcher] = []
        switch rule {
        case .none: break
        case .tokenSelector: visible = [LabelMatcher(name: "n", equals: "kept")]
        case .retention: limits.retentionMilliseconds = 3 * hour
        case .retentionRule:
            let matchers = [LabelMatcher(name: "n", equals: "hidden")]
            limits.retentionRules = [
                RetentionRule(selector: matchers.selectorText, matchers: matchers, period: 3 * hour)
            ]
        case .deletion: _ = try await store.order(["{n=\"hidden\"}"], of: .anonymous, in: range)
        case .loss:
            try await store.record(DataLoss(tenant: .anonymous, range: range, cause: .logsLost))
        case .memory: settings.maximumQueryMemory = 0
        case .deadline: settings.timeout = 0
        case .blocked: limits.blockReads = true
        }
        settings.limits = LimitsTable(defaults: limits)
        settings.retention = Retention(
            policy: { [limits] _ in limits.retentionPolicy },
            now: { now }
        )
        let querier = Querier(
            settings: settings,
            directory: group,
            store: store,
            deletions: store,
            workers: InlineWorkers()
        )
        return (querier, try TenantSet([.anonymous], visible: visible))
    }

    /// The number of series that a read shows.
    private static func seriesCount(
        _ read: Read,
        of tenants: TenantSet,
        _ querier: Querier
    ) async throws -> ReadAnswer<Int> {
        let list = ListRequest(of: tenants, matching: [metric], in: range)
        let (lists, counts, reader) = (querier.lists, querier.cardinality, querier.seriesReader)
        let taken = Atomic(0)
        let noFile: @Sendable () throws -> any ScratchFile = { throw QueryError.cancelled }
        switch read {
        case .query, .count:
            let text = read == .query ? "m" : "count(m)"
            let result = try await querier.query(
                QueryRequest(
                    tenants: tenants,
                    text: text,
                    start: now,
                    end: now,
                    step: 0,
                    features: QueryFeatures(named: [])
                )
            )
            let sum = try result.elements().flatMap(\.samples.values).reduce(0, +)
            return ReadAnswer(value: Int(sum), warnings: result.warnings)
        case .series: return try await lists.series(list).map(\.count)
        case .firstSeries:
            // The hidden series comes first in the list, so the limit of 1 would return it if the rule were ignored.
            let first = ListRequest(of: tenants, matching: [metric], in: range, limit: 1)
            return try await lists.series(first).map {
                $0.isEmpty ? 0 : $0[0].value(of: "n") == "kept" ? 1 : 2
            }
        case .labelNames:
            return try await lists.labelNames(list).map { $0.count { $0.hasPrefix("only_") } }
        case .labelValues: return try await lists.labelValues("n", list).map(\.count)
        case .exemplars: return try await lists.exemplars(list).map(\.count)
        case .statistics:
            return try await counts.seriesStatistics(of: tenants, in: range, limit: 1).map(
                \.seriesCount
            )
        case .nameCounts:
            return try await counts.labelNameCounts(of: tenants, matching: [], in: range, limit: 9)
                .map { $0.nameCount - 2 }
        case .valueCounts:
            return try await counts.labelValueCounts(
                ["n"],
                of: tenants,
                matching: [],
                in: range,
                limit: 9
            ).map(\.seriesCount)
        case .activeSeries:
            return try await counts.countedLabels(of: tenants, matching: [], in: range).map(\.count)
        case .remoteRead:
            let warnings = try await reader.readSeries(
                of: tenants,
                matching: metric,
                in: range,
                newFile: noFile
            ) { _, _, _ in
                taken.add(1, ordering: .relaxed)
            }
            return ReadAnswer(value: taken.load(ordering: .relaxed), warnings: warnings)
        case .federation:
            let warnings = try await reader.newestSamples(
                of: tenants,
                matching: [metric],
                at: now,
                newFile: noFile
            ) { _ in
                taken.add(1, ordering: .relaxed)
            }
            return ReadAnswer(value: taken.load(ordering: .relaxed), warnings: warnings)
        }
    }
}
