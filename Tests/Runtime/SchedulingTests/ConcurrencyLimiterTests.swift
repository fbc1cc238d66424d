import ClusterInterface
import MetricsModel
import Querying
import Synchronization
import TestSupport
import Testing

@testable import Scheduling

@Suite(.timeLimit(.minutes(1))) struct ConcurrencyLimiterTests {
    private let a = TenantID.known("a")
    private let b = TenantID.known("b")

    @Test func `no more queries run at the same time than allowed`() async throws {
        let limiter = ConcurrencyLimiter(count: 3, maximumWaiting: 100, use: TenantUse())
        let scheduler = Turns()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for number in 0..<40 {
                group.addTask {
                    try await limiter.run(for: a) {
                        scheduler.enter(number)
                        for _ in 0..<5 { await Task.yield() }
                        scheduler.leave()
                    }
                }
            }
            try await group.waitForAll()
        }
        #expect(scheduler.order.count == 40)
        #expect((1...3).contains(scheduler.mostInside))
        #expect(limiter.waitingCount == 0)
    }

    @Test func `waiting queries run in order`() async throws {
        let limiter = ConcurrencyLimiter(count: 1, maximumWaiting: 10, use: TenantUse())
        let scheduler = Turns()
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            for number in 0..<5 {
                group.addTask { try await limiter.run(for: a) { scheduler.enter(number) } }
                try await eventually { limiter.waitingCount == number + 1 }
            }
            door.open()
            try await group.waitForAll()
        }
        #expect(scheduler.order == [0, 1, 2, 3, 4])
    }

    @Test func `the first query of a tenant does not wait for the places of others`() async throws {
        let limiter = ConcurrencyLimiter(count: 1, maximumWaiting: 10, use: TenantUse())
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            group.addTask { try await limiter.run(for: a) {} }
            try await eventually { limiter.waitingCount == 1 }
            #expect(try await limiter.run(for: b) { 7 } == 7)
            #expect(limiter.waitingCount == 1)
            door.open()
            try await group.waitForAll()
        }
    }

    @Test func `a free place goes to the tenant that has computed the least`() async throws {
        let use = TenantUse()
        let limiter = ConcurrencyLimiter(count: 2, maximumWaiting: 10, use: use)
        let scheduler = Turns()
        let doors = [Door(), Door()]
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (tenant, door) in zip([a, b], doors) {
                group.addTask { try await limiter.run(for: tenant) { await door.pass() } }
                try await eventually { door.isWaitedAt }
            }
            use.add(1000, to: a)
            for (number, tenant) in [a, a, b, b].enumerated() {
                group.addTask {
                    try await limiter.run(for: tenant) { scheduler.enter(number) }
                }
                try await eventually { limiter.waitingCount == number + 1 }
            }
            doors[0].open()
            try await eventually { scheduler.order.count == 4 }
            doors[1].open()
            try await group.waitForAll()
        }
        #expect(scheduler.order == [2, 3, 0, 1])
    }

    @Test(arguments: [250, 300])
    func `a tenant's limit may be higher than the default`(limit: Int) async throws {
        var limits = TenantLimits()
        limits.maxOutstandingRequestsPerTenant = limit
        let limiter = ConcurrencyLimiter(
            count: 1,
            maximumWaiting: QueryingSettings().maximumWaiting,
            limits: LimitsTable(overrides: [a: limits]),
            use: TenantUse()
        )
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            for _ in 0..<limit { group.addTask { try await limiter.run(for: a) {} } }
            try await eventually { limiter.waitingCount == limit }
            await #expect(throws: SchedulingError.self) { try await limiter.run(for: a) {} }
            door.open()
            try await group.waitForAll()
        }
    }

    @Test func `tenants have limits of their own`() async throws {
        var limits = TenantLimits()
        limits.maxConcurrentQueries = 1
        limits.maxOutstandingRequestsPerTenant = 1
        let limiter = ConcurrencyLimiter(
            count: 10,
            maximumWaiting: 10,
            limits: LimitsTable(overrides: [a: limits]),
            use: TenantUse()
        )
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            group.addTask { try await limiter.run(for: a) {} }
            try await eventually { limiter.waitingCount == 1 }
            let error = await #expect(throws: SchedulingError.self) {
                try await limiter.run(for: a) {}
            }
            #expect(error == .tooManyWaiting(limit: 1))
            #expect(try await limiter.run(for: b) { 7 } == 7)
            door.open()
            try await group.waitForAll()
        }
    }

    @Test func `if too many queries wait, further ones are refused at once`() async throws {
        let limiter = ConcurrencyLimiter(count: 1, maximumWaiting: 1, use: TenantUse())
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            group.addTask { try await limiter.run(for: a) {} }
            try await eventually { limiter.waitingCount == 1 }
            let error = await #expect(throws: SchedulingError.self) {
                try await limiter.run(for: a) { Issue.record("it ran") }
            }
            #expect(error == .tooManyWaiting(limit: 1))
            door.open()
            try await group.waitForAll()
        }
        // Another query can run again.
        #expect(try await limiter.run(for: a) { 7 } == 7)
    }

    @Test func `a query that is cancelled while it waits does not run`() async throws {
        let limiter = ConcurrencyLimiter(count: 1, maximumWaiting: 5, use: TenantUse())
        let door = Door()
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await limiter.run(for: a) { await door.pass() } }
            try await eventually { door.isWaitedAt }
            let impatient = Task { try await limiter.run(for: a) { Issue.record("it ran") } }
            try await eventually { limiter.waitingCount == 1 }
            impatient.cancel()
            let result = await impatient.result
            guard case .failure(let error as SchedulingError) = result, case .cancelled = error
            else {
                Issue.record("\(result)")
                return
            }
            #expect(limiter.waitingCount == 0)
            door.open()
            try await group.waitForAll()
        }
        #expect(try await limiter.run(for: a) { 7 } == 7)
    }

    @Test func `after a query that fails the next one can run`() async throws {
        struct Thrown: Error {}
        let limiter = ConcurrencyLimiter(count: 1, maximumWaiting: 0, use: TenantUse())
        for _ in 0..<3 {
            await #expect(throws: Thrown.self) {
                try await limiter.run(for: a) { throw Thrown() }
            }
        }
    }
}

/// Records which queries ran, and how many at the same time.
final class Turns: Sendable {
    private let state = Mutex((inside: 0, most: 0, order: [Int]()))

    var order: [Int] { state.withLock { $0.order } }

    var mostInside: Int { state.withLock { $0.most } }

    func enter(_ number: Int) {
        state.withLock { state in
            state.inside += 1
            state.most = max(state.most, state.inside)
            state.order.append(number)
        }
    }

    func leave() { state.withLock { $0.inside -= 1 } }
}

/// Lets a task continue once it is open.
final class Door: Sendable {
    private let waiting = Mutex<CheckedContinuation<Void, Never>?>(nil)

    var isWaitedAt: Bool { waiting.withLock { $0 != nil } }

    func pass() async {
        await withCheckedContinuation { continuation in
            waiting.withLock { $0 = continuation }
        }
    }

    func open() {
        let continuation = waiting.withLock { waiting in
            defer { waiting = nil }
            return waiting
        }
        continuation?.resume()
    }
}
