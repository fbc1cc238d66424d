import ClusterInterface
import Ingestion
import MetricsModel
import Synchronization
import TestSupport

/// An ingester with a log, a store and a clock that tests control.
struct Fixture {
    /// The start of a window, so that tests can count from it.
    static let start: Int64 = 1_700_000_000_000 / 7_200_000 * 7_200_000
    static let window: Int64 = 7_200_000
    static let flushDelay: Int64 = 300_000

    let log: MemoryLog
    let store: MemoryBlockStore
    let clock = ManualClock(wallClock: start)
    let ingester: Ingester
    let workers = InterruptedWorkers()

    /// The settings of the ingester, and the limits of all tenants.
    @dynamicMemberLookup
    struct Settings {
        var ingestion = IngestionSettings()
        /// Milliseconds.
        var lateWindow = TenantLimits().lateWindowMilliseconds
        var maximumExemplars = 0

        subscript<Value>(
            dynamicMember path: WritableKeyPath<IngestionSettings, Value>
        ) -> Value {
            get { ingestion[keyPath: path] }
            set { ingestion[keyPath: path] = newValue }
        }
    }

    /// - Parameters:
    ///   - limits: The limits by tenant; by default those of the settings.
    ///   - life: The state of the ingester; nil keeps its first state.
    ///   - share: The series that the ingester stores before the other replicas do.
    init(
        log: MemoryLog = MemoryLog(),
        store: MemoryBlockStore = MemoryBlockStore(),
        limits: LimitsTable? = nil,
        life: IngesterState? = .active,
        share: FlushShare? = nil,
        past: StoredPast? = nil,
        change: (inout Settings) -> Void = { _ in }
    ) {
        self.log = log
        self.store = store
        var settings = Settings()
        settings.flushSpread = 0
        change(&settings)
        var defaults = TenantLimits()
        defaults.lateWindowMilliseconds = settings.lateWindow
        defaults.maxExemplars = settings.maximumExemplars
        ingester = Ingester(
            settings: settings.ingestion,
            limits: limits ?? LimitsTable(defaults: defaults),
            log: log,
            store: store,
            workers: workers,
            now: { [clock] in clock.wallClock },
            flushShare: { share }
        )
        if let past { ingester.setPast(past) }
        if let life { ingester.setLife(life) }
    }

    static func tenant(_ name: String) throws -> TenantID { try TenantID(name) }

    static func labels(_ number: Int) -> Labels {
        ["__name__": "requests_total", "pod": "pod-\(number)"]
    }
}

/// A counter that several tasks can change.
final class Counter: Sendable {
    private let state = Mutex(0)

    var count: Int { state.withLock { $0 } }

    func increment() { state.withLock { $0 += 1 } }
}

extension WriteBatch {
    /// One row of a batch that is being built.
    struct Row {
        var labels: Labels
        var samples: [(Int64, Double)]
        var hasKey = true
        /// If set, this series key is sent instead of the key that is computed from the labels.
        var key: [UInt8]?
    }

    init(_ tenant: TenantID, _ rows: [Row]) {
        self.init(tenant: tenant)
        let seed = TenantSeed(tenant)
        for row in rows {
            fingerprints.append(Fingerprint(seed: seed, labels: row.labels))
            if row.hasKey { keys += row.key ?? row.labels.key }
            keyEnds.append(UInt32(keys.count))
            for (timestamp, value) in row.samples {
                timestamps.append(timestamp)
                values.append(value)
            }
            sampleEnds.append(UInt32(timestamps.count))
        }
    }

    /// Creates a batch with a single row, which includes its series key.
    init(_ tenant: TenantID, _ labels: Labels, _ samples: [(Int64, Double)]) {
        self.init(tenant, [Row(labels: labels, samples: samples)])
    }
}
