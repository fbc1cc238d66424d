import ClusterInterface
import Logging
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import Ruling

/// Several workers on virtual time, which die, stop and have wrong clocks, while the store is away now and then.
@Suite struct SharedRulesTests {
    @Test(.timeLimit(.minutes(2)), arguments: 1...12 as ClosedRange<UInt64>)
    func `every evaluation time has its sample, from one worker, whatever fails`(
        seed: UInt64
    ) async throws {
        let world = try World(seed: seed)
        await world.run(seconds: 900, withFaults: true)
        await world.heal()
        await world.run(seconds: 120, withFaults: false)
        try await world.check()
    }
}

private actor World {
    struct Worker {
        let name: String
        let ruler: Ruler
        /// How far its clock is ahead, in milliseconds.
        var offset: Int64 = 0
        /// It does nothing before this time.
        var sleepsUntil: Int64 = 0
    }

    private static let start: Int64 = 1_700_000_000_000
    private static let workerCount = 3

    private let groups: [RuleGroupKey: RuleGroup]
    private let store = SimulatedRuleStore()
    private let book = SampleBook()
    private var workers: [Worker] = []
    private var random: SeededGenerator
    private var storeReturnsAt: Int64 = 0
    private var startedCount = 0

    private var now: Int64 { store.state.withLock { $0.now } }

    init(seed: UInt64) throws {
        random = SeededGenerator(seed: seed)
        var groups: [RuleGroupKey: RuleGroup] = [:]
        for number in 0..<10 {
            let key = RuleGroupKey(tenant: .anonymous, namespace: "n", name: "g\(number)")
            let rule = Rule(kind: .recording, name: key.name, expression: "time()")
            groups[key] = RuleGroup(name: key.name, interval: 10_000, rules: [rule])
        }
        self.groups = groups
        store.state.withLock { $0.now = Self.start }
    }

    private func startWorker() {
        startedCount += 1
        let name = "worker-\(startedCount)"
        let store = store
        let writer = Writer(worker: name, store: store, book: book) { [weak self] in
            await self?.interrupt(name)
        }
        let ruler = Ruler(
            evaluator: GroupEvaluator(
                evaluator: writer,
                writer: writer,
                settings: RulingSettings(),
                clock: { 0 }
            ),
            store: store,
            leases: WorkerLeases(worker: name, holder: name, store: store) {
                store.state.withLock { $0.now }
            },
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            notify: { _, _ in }
        )
        ruler.replaceGroups(groups, at: now)
        workers.append(Worker(name: name, ruler: ruler))
    }

    func run(seconds: Int, withFaults: Bool) async {
        for _ in 0..<seconds {
            if withFaults { fail() }
            await pass()
        }
    }

    /// One second, in which every worker that is awake does what is due.
    private func pass() async {
        store.state.withLock { state in
            state.now += 1000
            state.isAway = state.now < storeReturnsAt
        }
        while workers.count < Self.workerCount { startWorker() }
        for worker in workers where worker.sleepsUntil <= now {
            // Time passes while another worker is interrupted.
            let clock = now + worker.offset
            if now / 1000 % 5 == 0 { try? await worker.ruler.share(at: clock) }
            for due in worker.ruler.takeDue(at: clock) {
                await worker.ruler.evaluate(due, at: clock)
            }
        }
    }

    private func fail() {
        let victim = Int.random(in: 0..<Self.workerCount, using: &random)
        guard victim < workers.count else { return }
        let time = Int64.random(in: 1000...60_000, using: &random)
        switch Int.random(in: 0..<400, using: &random) {
        case 0..<4: workers.remove(at: victim)
        case 4..<6: storeReturnsAt = now + time
        case 6..<10: workers[victim].offset = Int64.random(in: -20_000...20_000, using: &random)
        case 10..<14: workers[victim].sleepsUntil = now + time
        default: break
        }
    }

    /// Stops a worker in the middle of an evaluation, now and then, while the others go on.
    private func interrupt(_ worker: String) async {
        guard Int.random(in: 0..<200, using: &random) == 0,
            let index = workers.firstIndex(where: { $0.name == worker })
        else { return }
        let seconds = Int64.random(in: 1...40, using: &random)
        workers[index].sleepsUntil = now + seconds * 1000
        for _ in 0..<seconds { await pass() }
    }

    func heal() {
        storeReturnsAt = 0
        for index in workers.indices {
            workers[index].offset = 0
            workers[index].sleepsUntil = 0
        }
    }

    func check() throws {
        let foreign = book.foreignWrites.withLock { $0 }
        let repeated = store.state.withLock { $0.repeated }
        #expect(foreign.isEmpty && repeated.isEmpty, "\(foreign), \(repeated)")
        let written = book.times.withLock { $0 }
        let end = now
        for key in groups.keys {
            let times = try #require(written[key.name]).sorted()
            let last = try #require(times.last)
            #expect(times.count > 90 && last > end - 12_000, "\(key.name): \(times)")
            for (time, next) in zip(times, times.dropFirst()) where next != time + 10_000 {
                Issue.record("\(key.name): \(next) follows \(time)")
            }
        }
        let counts = workers.map { $0.ruler.groups(of: .anonymous).count }
        let (found, expected) = (counts.reduce(0, +), groups.count)
        #expect(found == expected, "\(counts)")
    }
}

/// What all workers have written.
private final class SampleBook: Sendable {
    /// By the name of the series.
    let times = Mutex<[String: Set<Int64>]>([:])
    /// Writes of workers that had lost the right to do so.
    let foreignWrites = Mutex<[String]>([])
}

/// The data as one worker sees it.
private struct Writer: ExpressionEvaluator, SampleWriter {
    let worker: String
    let store: SimulatedRuleStore
    let book: SampleBook
    /// Called before each answer.
    let interrupt: @Sendable () async -> Void

    func evaluate(
        _ expression: String,
        of tenant: TenantID,
        reading sources: [TenantID],
        at time: Int64
    ) async throws -> [SampledSeries] {
        await interrupt()
        let samples = SampleColumns(timestamps: [time], values: [Double(time) / 1000])
        return [SampledSeries(labels: .empty, samples: samples)]
    }

    func write(_ series: [SampledSeries], of tenant: TenantID) async throws -> SampleWriteAnswer {
        for one in series {
            let name = one.labels.name
            let key = RuleGroupKey(tenant: tenant, namespace: "n", name: name)
            if store.worker(of: key) != worker {
                book.foreignWrites.withLock { $0.append("\(worker): \(name)") }
            }
            book.times.withLock { times in
                for time in one.samples.timestamps { times[name, default: []].insert(time) }
            }
        }
        return SampleWriteAnswer(writtenCount: series.count)
    }
}
