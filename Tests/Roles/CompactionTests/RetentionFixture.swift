import BlockFormat
import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import PromQL
import Querying
import StorageSchema
import Synchronization

@testable import StorageFixtures

extension RetentionPolicy {
    static let day: Int64 = 86_400_000
    static let parse: Parse = { try Parser.parseSelector($0).matchers }

    /// A policy whose periods are given in days, with a change delay of one day.
    static func days(_ rules: [(String, Int)] = [], others: Int) -> RetentionPolicy {
        RetentionPolicy(
            rules: rules.map { selector, days in
                let matchers = (try? parse(selector)) ?? []
                precondition(!matchers.isEmpty, selector)
                return RetentionRule(
                    selector: selector,
                    matchers: matchers,
                    period: Int64(days) * day
                )
            },
            period: Int64(others) * day,
            changeDelay: day
        )
    }
}

/// A tenant's policy and a clock that a test changes, around a real store.
///
/// The history is in memory, because the clock of a store cannot be set.
final class RetentionFixture: RetentionStore {
    struct State {
        var now: Int64
        var policy: RetentionPolicy? = .forever
        var entries: [RetentionHistory.Entry] = []
        var events: [RetentionEvent] = []
        /// Blocks that compactors were given to check.
        var checkedCount = 0
        /// Runs once, after a compactor has chosen its blocks.
        var afterListing: (@Sendable () async throws -> Void)?
    }

    let store: EmbeddedStore
    let state: Mutex<State>

    init(_ store: EmbeddedStore, now: Int64) {
        self.store = store
        state = Mutex(State(now: now))
    }

    var now: Int64 { state.withLock { $0.now } }
    var retention: Retention {
        Retention(policy: { _ in self.state.withLock { $0.policy } }, now: { self.now })
    }

    func set(_ policy: RetentionPolicy?) { state.withLock { $0.policy = policy } }

    func advance(hours: Int64) { state.withLock { $0.now += hours * 3_600_000 } }

    /// A pass of a compactor that has just started.
    @discardableResult
    func compact() async throws -> CompactionPassReport {
        var settings = CompactionSettings()
        settings.grace = .seconds(60)
        return try await Compactor(
            settings: settings,
            store: store,
            workers: InlineWorkers(),
            retention: retention,
            retentionSupport: RetentionSupport(store: self, parse: RetentionPolicy.parse) {
                _,
                event in
                self.state.withLock { $0.events.append(event) }
            },
            deletions: DeletionSupport(parse: RetentionPolicy.parse, storeSamples: { _ in }),
            now: { self.now },
            onEvent: { _ in }
        ).runPass()
    }

    func querier(
        _ directory: any IngesterDirectory = NoIngesters(),
        change: (inout QueryingSettings) -> Void = { _ in }
    ) -> Querier {
        var settings = QueryingSettings()
        settings.retention = retention
        settings.retentionStore = self
        change(&settings)
        return Querier(
            settings: settings,
            directory: directory,
            store: store,
            deletions: store,
            workers: InlineWorkers()
        )
    }

    /// Stores a block in which each series has samples at some times, and an exemplar at the first.
    func publish(_ series: [(labels: Labels, times: [Int64])]) async throws {
        let times = series.flatMap(\.times)
        guard let first = times.min(), let last = times.max() else { return }
        var builder = BlockBuilder(range: TimeRange(start: first, end: last + 1))
        for (labels, times) in series where !times.isEmpty {
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                samples: SampleColumns(timestamps: times, values: times.map { Double($0 % 977) }),
                exemplars: [Exemplar(labels: ["id": "x"], timestamp: times[0], value: 1)]
            )
        }
        try await store.publish(NewBlock(try builder.finish(), of: .anonymous, level: 0))
    }

    /// The times of all samples that a querier finds.
    func times(
        in querier: Querier,
        matching selector: String = #"{__name__!=""}"#
    ) async throws -> [Labels: [Int64]] {
        let result = try await querier.query(
            QueryRequest(
                tenants: TenantSet(.anonymous),
                text: selector + "[1y]",
                start: now,
                end: now,
                step: 0,
                features: .standard
            )
        )
        guard case .matrix(let series) = result.value else { return [:] }
        return Dictionary(uniqueKeysWithValues: series.map { ($0.labels, $0.timestamps) })
    }

    /// The times of all samples in blocks.
    func storedTimes() async throws -> [Labels: [Int64]] {
        try await times(in: querier { $0.retention = .forever })
    }

    // MARK: RetentionStore

    func history(of tenant: TenantID) -> RetentionHistory {
        state.withLock { RetentionHistory(entries: $0.entries, now: $0.now) }
    }

    func record(_ policy: RetentionPolicy, of tenant: TenantID) -> RetentionHistory {
        let history = history(of: tenant).recording(policy)
        state.withLock { $0.entries = history.entries }
        return history
    }

    func add(_ applied: AppliedRetention) async throws {
        try await store.retention.add(applied)
    }

    func lastRecovery() async throws -> Int64 { 0 }

    func recoveredDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after name: String,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        []
    }

    func appliedRetentions(of tenant: TenantID) async throws -> [AppliedRetention] {
        try await store.retention.appliedRetentions(of: tenant)
    }

    func blocks(
        of tenant: TenantID,
        endingIn range: TimeRange,
        notMarked digests: [Int64],
        limit: Int
    ) async throws -> [BlockRecord] {
        let found = try await store.retention
            .blocks(of: tenant, endingIn: range, notMarked: digests, limit: limit)
        state.withLock { $0.checkedCount += found.count }
        if !found.isEmpty { try await state.withLock { $0.afterListing.take() }?() }
        return found
    }

    func mark(_ blocks: [BlockID], of tenant: TenantID, with digest: Int64) async throws {
        try await store.retention.mark(blocks, of: tenant, with: digest)
    }

    func marks(of tenant: TenantID, overlapping range: TimeRange) async throws -> [BlockID: Int64] {
        try await store.retention.marks(of: tenant, overlapping: range)
    }

    func usage(
        startingIn range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage] {
        try await store.retention.usage(startingIn: range, after: last, limit: limit)
    }
}
