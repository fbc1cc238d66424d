import ClusterInterface
import EmbeddedStorage
import HashRing
import Ingestion
import LocalFiles
import MetricsModel
import Synchronization

@testable import StorageFixtures

/// Ingesters with logs on disk that all get the same samples; at most one of them is away.
final class IngesterGroup: IngesterDirectory {
    private struct Member {
        let log: FileLog
        let ingester: Ingester
    }

    private struct State {
        var members: [Member] = []
        var away: Int?
        var now: Int64
    }

    private let settings: IngestionSettings
    private let isReplicated: Bool
    private let folder: String
    private let store: EmbeddedStore
    private let state: Mutex<State>

    /// - Parameters:
    ///   - now: Milliseconds since the Unix epoch; see ``advance(by:)``.
    ///   - isReplicated: Whether a flush omits the series that it finds in the store, as it does in a cluster.
    init(
        count: Int,
        in folder: String,
        store: EmbeddedStore,
        now: Int64,
        settings: IngestionSettings = IngestionSettings(),
        isReplicated: Bool = false
    ) async throws {
        self.isReplicated = isReplicated
        self.settings = settings
        self.folder = folder
        self.store = store
        state = Mutex(State(now: now))
        for number in 0..<count {
            let member = try await start(number)
            state.withLock { $0.members.append(member) }
        }
    }

    var now: Int64 { state.withLock { $0.now } }

    func advance(by milliseconds: Int64) { state.withLock { $0.now += milliseconds } }

    /// The ingesters that are not away.
    var ingesters: [Ingester] {
        state.withLock { state in
            state.members.indices.filter { $0 != state.away }.map { state.members[$0].ingester }
        }
    }

    func readers() -> ReadSet {
        state.withLock { state in
            var readers = ReadSet(members: [], missing: [], tolerated: 1)
            for (number, member) in state.members.enumerated() {
                let (name, domain) = ("ingester-\(number)", UInt32(number))
                if number == state.away {
                    readers.missing.append(ReadSet.Missing(instance: name, domain: domain))
                } else {
                    readers.members.append(
                        ReadSet.Member(instance: name, domain: domain, client: member.ingester)
                    )
                }
            }
            return readers
        }
    }

    /// - Parameter number: The ingester that is away from now on; nil if none is.
    func setAway(_ number: Int?) { state.withLock { $0.away = number } }

    /// Appends samples of one series.
    func write(_ labels: Labels, _ samples: [(time: Int64, value: Double)]) async throws {
        var batch = WriteBatch(tenant: .anonymous)
        batch.fingerprints = [Fingerprint(seed: TenantSeed(.anonymous), labels: labels)]
        batch.keys = labels.key
        batch.keyEnds = [UInt32(labels.key.count)]
        batch.timestamps = samples.map(\.time)
        batch.values = samples.map(\.value)
        batch.sampleEnds = [UInt32(samples.count)]
        for ingester in ingesters {
            _ = try await ingester.write(batch)
            _ = try await ingester.checkpointIfDue()
        }
    }

    /// Ends an ingester without a flush, and starts it again with its log.
    ///
    /// - Parameter damage: Gets the directory of the log.
    func restart(_ number: Int, after damage: (String) throws -> Void = { _ in }) async throws {
        state.withLock { $0.members[number] }.log.close()
        try damage("\(folder)/wal-\(number)")
        let member = try await start(number)
        state.withLock { $0.members[number] = member }
    }

    /// Closes the logs, and releases the ingesters, whose clocks refer to the group.
    func close() {
        for member in state.withLock({ exchange(&$0.members, with: []) }) { member.log.close() }
    }

    private func start(_ number: Int) async throws -> Member {
        let log = try FileLog(directory: "\(folder)/wal-\(number)")
        let first = log.currentSegment
        var settings = settings
        // Small, so that restarts use checkpoints.
        settings.minimumLogPerCheckpoint = 500
        let share = FlushShare(ring: HashRing(members: []) { _ in true }, instance: "")
        let ingester = Ingester(
            settings: settings,
            log: log,
            store: store,
            workers: InlineWorkers(),
            now: { self.now },
            flushShare: { [isReplicated] in isReplicated ? share : nil }
        )
        ingester.beginReplay()
        let start = try ingester.restore { try log.readCheckpoint($0) }?.start
        try await ingester.replayLog(before: first) { range in
            for segment in try log.segments(in: range).numbers {
                let beginning = LogPosition(segment: segment, offset: 0)
                guard segment >= start?.segment ?? 0 else { continue }
                _ = try log.replay(from: max(beginning, start ?? beginning), threads: 1) {
                    ingester.replay($0, at: $1)
                }
            }
        }
        ingester.finishReplay(ReplayOutcome())
        ingester.setLife(.active)
        return Member(log: log, ingester: ingester)
    }
}
