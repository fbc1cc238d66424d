import ClusterInterface
import Glibc
import Machine
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import Scheduling

@Suite(.timeLimit(.minutes(5))) struct TenantThreadsTests {
    private let flood: TenantID
    private let small: TenantID

    init() throws {
        flood = try TenantID("flood")
        small = try TenantID("small")
    }

    @Test func `a tenant does not wait for the long work of another one`() async throws {
        let threads = TenantThreads(
            cores: 1,
            threads: OwnThreads(),
            spareThreads: OwnThreads(),
            use: TenantUse()
        )
        let (begun, isOver) = (Flag(), Semaphore())
        try await withThrowingTaskGroup(of: Void.self) { group in
            for _ in 0..<10 {
                group.addTask(executorPreference: threads.executor(of: flood)) {
                    begun.set()
                    isOver.wait()
                }
            }
            try await eventually { begun.isSet }
            // The tasks of `flood` end only after this work has run, so the test hangs if this work waits for them.
            await withTaskExecutorPreference(threads.executor(of: small)) {
                for _ in 0..<10 { isOver.signal() }
            }
        }
    }

    @Test func `a tenant is alone until another one sends something, and some time later again`() {
        var active = ActiveTenants()
        let start = ContinuousClock.Instant.fixed
        let later = start + ActiveTenants.quietTime + .seconds(1)
        let requests = [
            (flood, start), (flood, start), (small, start), (flood, start),
            (flood, start + ActiveTenants.quietTime), (flood, later),
        ]
        var answers: [Bool] = []
        for (tenant, time) in requests { answers.append(active.isAlone(tenant, at: time)) }
        #expect(answers == [true, true, false, false, false, true])
    }

    @Test func `everything runs, and no more of a tenant at the same time than there are cores`()
        async
    {
        let threads = TenantThreads(
            cores: 2,
            threads: OwnThreads(),
            spareThreads: OwnThreads(),
            use: TenantUse()
        )
        let counts = Counts()
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<50 {
                group.addTask(executorPreference: threads.executor(of: flood)) {
                    for _ in 0..<20 {
                        counts.enter()
                        sched_yield()
                        counts.leave()
                        await Task.yield()
                    }
                }
            }
        }
        #expect(counts.total == 1000)
        #expect((1...2).contains(counts.most))
    }
}

/// Counts the tasks that are between `enter()` and `leave()` at the same time.
private final class Counts: Sendable {
    private let state = Mutex((inside: 0, most: 0, total: 0))

    var most: Int { state.withLock { $0.most } }
    var total: Int { state.withLock { $0.total } }

    func enter() {
        state.withLock { state in
            state.inside += 1
            state.most = max(state.most, state.inside)
        }
    }

    func leave() {
        state.withLock { state in
            state.inside -= 1
            state.total += 1
        }
    }
}
