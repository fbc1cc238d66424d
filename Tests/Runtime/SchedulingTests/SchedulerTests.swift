import ClusterInterface
import Foundation
import MetricsModel
import PromQL
import Synchronization
import TestSupport
import Testing

@testable import Scheduling

@Suite(.timeLimit(.minutes(1))) struct SchedulerTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")
    private let threads = OwnThreads()

    private func scheduler(cores: Int) -> Scheduler {
        Scheduler(cores: cores, maximumParked: 20, use: TenantUse())
    }

    /// Keeps a thread busy until the flag is set, and calls `giveWay()` all the time, as an evaluation would.
    private func compute(_ query: ScheduledQuery, until flag: Flag) async throws {
        try await query.run(on: threads, size: .max) {
            while !flag.isSet { query.giveWay() }
        }
    }

    /// - Parameter size: The size of the work that begins while long queries of the tenant `a` are running.
    private func expectTurns(for tenant: TenantID, size: Int) async throws {
        let scheduler = scheduler(cores: 2)
        let done = Flag()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<4 {
                let query = scheduler.query(of: a, helpers: SerialWorkers())
                group.addTask { try await compute(query, until: done) }
            }
            try await eventually { scheduler.waitingCount == 2 }
            // Unless this work gets a time slice between those of the long queries, it never ends.
            for _ in 0..<20 {
                let query = scheduler.query(of: tenant, helpers: SerialWorkers())
                try await query.run(on: threads, size: size) {}
            }
            done.set()
            try await group.waitForAll()
        }
        #expect(scheduler.waitingCount == 0)
    }

    @Test func `a pool that keeps finished work does not keep the memory of a query`() async throws
    {
        let (pool, memory) = (KeepingPool(), MemoryAccount.unbounded())
        let query = scheduler(cores: 1).query(of: a, helpers: SerialWorkers())
        func evaluate() async throws {
            let samples = memory.part()
            try samples.charge(100)
            let result = try await query.run(on: pool) {
                let result = samples.part()
                try result.charge(10)
                return result
            }
            #expect(result.current == 10)
        }
        try await evaluate()
        #expect(pool.keptCount == 1 && memory.current == 0)
    }

    @Test func `long queries give way to those of other tenants`() async throws {
        try await expectTurns(for: b, size: .max)
    }

    @Test func `long queries give way to small ones of their tenant`() async throws {
        try await expectTurns(for: a, size: 10)
    }

    @Test func `neither rules nor clients of a tenant wait for the end of the others`()
        async throws
    {
        let scheduler = scheduler(cores: 1)
        let sides = [false, true].map {
            scheduler.query(of: a, isForRule: $0, helpers: SerialWorkers())
        }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for query in sides {
                group.addTask {
                    try await query.run(on: threads, size: .max) {
                        while sides.contains(where: { $0.computed < .milliseconds(50) }) {
                            query.giveWay()
                        }
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(scheduler.waitingCount == 0)
    }

    @Test func `a query that is slowed down computes after all others`() async throws {
        let scheduler = scheduler(cores: 1)
        let (begun, done) = (Flag(), Flag())
        let order = Turns()
        try await withThrowingTaskGroup(of: Void.self) { group in
            let first = scheduler.query(of: a, helpers: SerialWorkers())
            group.addTask {
                try await first.run(on: threads, size: .max) {
                    begun.set()
                    while !done.isSet { first.giveWay() }
                }
            }
            try await eventually { begun.isSet }
            for number in 0..<3 {
                let query = scheduler.query(of: number == 0 ? b : a, helpers: SerialWorkers())
                if number == 0 { query.slowDown() }
                group.addTask {
                    try await query.run(on: threads, size: .max) { order.enter(number) }
                }
                try await eventually { scheduler.waitingCount == number + 1 }
            }
            done.set()
            try await group.waitForAll()
        }
        #expect(order.order == [1, 2, 0])
    }

    @Test func `a query that is cancelled while it waits does not compute`() async throws {
        let scheduler = scheduler(cores: 1)
        let (begun, done) = (Flag(), Flag())
        try await withThrowingTaskGroup(of: Void.self) { group in
            let long = scheduler.query(of: a, helpers: SerialWorkers())
            group.addTask {
                try await long.run(on: threads, size: .max) {
                    begun.set()
                    while !done.isSet { long.giveWay() }
                }
            }
            try await eventually { begun.isSet }
            let second = scheduler.query(of: a, helpers: SerialWorkers())
            let impatient = Task {
                try await second.run(on: threads, size: .max) { Issue.record("it ran") }
            }
            try await eventually { scheduler.waitingCount == 1 }
            impatient.cancel()
            await #expect(throws: SchedulingError.self) { try await impatient.value }
            done.set()
            try await group.waitForAll()
        }
        #expect(scheduler.waitingCount == 0)
    }

    @Test func `cancelling one part of a query does not cancel another part`() async throws {
        let scheduler = scheduler(cores: 1)
        let query = scheduler.query(of: a, helpers: SerialWorkers())
        let (begun, done) = (Flag(), Flag())
        defer { done.set() }
        let running = Task {
            try await query.run(on: threads) {
                begun.set()
                while !done.isSet { sched_yield() }
            }
        }
        try await eventually { begun.isSet }
        let needed = Task { try await query.run(on: threads) { 7 } }
        try await eventually { scheduler.waitingCount == 1 }
        let needless = Task { try await query.run(on: threads) { 8 } }
        try await eventually { scheduler.waitingCount == 2 }
        needless.cancel()
        running.cancel()
        try await eventually { scheduler.waitingCount < 2 }
        done.set()
        #expect(try await needed.value == 7)
        await #expect(throws: SchedulingError.self) { try await needless.value }
        try await running.value
    }

    @Test func `never do more threads compute than there are cores`() async throws {
        let scheduler = scheduler(cores: 3)
        let counts = Counts()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<6 {
                let query = scheduler.query(of: number < 3 ? a : b, helpers: OwnThreads())
                group.addTask {
                    try await query.run(on: threads) {
                        for _ in 0..<20 {
                            query.forEach(16) { _ in
                                query.giveWay()
                                counts.enter()
                                sched_yield()
                                counts.leave()
                            }
                        }
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(counts.total == 6 * 20 * 16)
        #expect((1...3).contains(counts.most))
        #expect(scheduler.waitingCount == 0)
    }
}

/// A pool that runs each closure at once, but keeps a reference to it forever.
///
/// This simulates a thread that is suspended after it has finished the work and before it releases the closure.
private final class KeepingPool: WorkerPool {
    private let kept = Mutex<[@Sendable (Bool) -> Void]>([])

    var keptCount: Int { kept.withLock { $0.count } }

    func run<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) throws -> Value {
        try work()
    }

    func submit(_ work: @escaping @Sendable (Bool) -> Void) {
        kept.withLock { $0.append(work) }
        work(true)
    }
}

final class Flag: Sendable {
    private let value = Atomic(false)

    var isSet: Bool { value.load(ordering: .relaxed) }

    func set() { value.store(true, ordering: .relaxed) }
}

/// Counts the threads that are between `enter()` and `leave()` at the same time.
private final class Counts: Sendable {
    private let state = Mutex((inside: 0, most: 0, total: 0))

    var most: Int { state.withLock { $0.most } }
    var total: Int { state.withLock { $0.total } }

    func enter() {
        state.withLock { state in
            state.inside += 1
            state.total += 1
            state.most = max(state.most, state.inside)
        }
    }

    func leave() { state.withLock { $0.inside -= 1 } }
}
