import ClusterInterface
import MetricsModel
import Telemetry
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

@Suite(.timeLimit(.minutes(2))) struct PacingTests {
    @Test(
        arguments: [
            (
                [.fault, .silence, .fault],
                [.retry(after: .milliseconds(25)), .retry(after: .milliseconds(50)), .fail]
            ),
            ([.throttling(retryAfter: nil)], [.retry(after: .milliseconds(500))]),
            ([.wrongClock(serverTime: 7), .wrongClock(serverTime: 8)], [.setClock(7), .fail]),
            ([.staleCredentials, .staleCredentials], [.renewCredentials, .fail]),
            (
                Array(repeating: .redirect(location: "a"), count: 4),
                Array(repeating: .follow(location: "a"), count: 3) + [.fail]
            ),
            ([.refusal], [.fail]),
            ([.missing], [.fail]),
        ] as [([AttemptFailure.Reason], [Retries.Step])]
    )
    func `each kind of failure has its own bounded remedy`(
        reasons: [AttemptFailure.Reason],
        steps: [Retries.Step]
    ) {
        var (retries, budget) = (Retries(), RetryBudget())
        #expect(
            reasons.map { retries.step(after: $0, budget: &budget, jitter: 0.5, at: 0) } == steps
        )
    }

    @Test func `an outage uses up the retries, and time and successes earn new ones`() {
        var budget = RetryBudget()
        func retried(at now: Int64) -> Int {
            (0..<1000).count { _ in
                var retries = Retries()
                return retries.step(after: .fault, budget: &budget, jitter: 1, at: now) != .fail
            }
        }
        #expect(retried(at: 0) == 200)
        #expect(retried(at: 3000) == 3)
        for _ in 0..<50 { budget.recordSuccess() }
        #expect(retried(at: 3000) == 10)
        #expect(retried(at: 86_400_000) == 200)
    }

    @Test func `silence needs a timeout without any response, and ends by itself`() {
        var silence = Silence()
        silence.recordResponse(at: 5000)
        silence.recordTimeout(since: 0, at: 10_000)
        #expect(!silence.lasts(at: 10_000))
        silence.recordTimeout(since: 10_000, at: 20_000)
        #expect(silence.lasts(at: 79_999) && !silence.lasts(at: 80_000))
        silence.recordResponse(at: 21_000)
        #expect(!silence.lasts(at: 21_000))
    }

    @Test func `tenants and background work take turns`() throws {
        let (a, b) = (try tenant("a"), try tenant("b"))
        var queue = RequestQueue<(TenantID?, String)>(limit: 1)
        let began = queue.begin(for: a)
        #expect(began)
        let requests = [(a, "a1"), (a, "a2"), (a, "a3"), (nil, "x1"), (nil, "x2"), (b, "b1")]
        for request in requests { queue.add(request, for: request.0) }
        var (order, running) = ([String](), Optional(a))
        while let next = queue.end(for: running) {
            running = next.0
            order.append(next.1)
        }
        #expect(order == ["a1", "x1", "b1", "a2", "x2", "a3"])
    }

    @Test(arguments: UInt64(1)...20)
    func `the limits hold, and nothing waits that could run`(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        let limit = Int.random(in: 1...12, using: &generator)
        let tenants = [nil, try tenant("a"), try tenant("b"), try tenant("c")]
        var queue = RequestQueue<Int>(limit: limit)
        var running: [TenantID?] = []
        var waiting: [(id: Int, tenant: TenantID?)] = []
        for id in 0..<500 {
            let choice = Int.random(in: 0..<10, using: &generator)
            if choice < 5 {
                let tenant = tenants[.random(in: 0..<4, using: &generator)]
                if queue.begin(for: tenant) {
                    running.append(tenant)
                } else {
                    queue.add(id, for: tenant)
                    waiting.append((id, tenant))
                }
            } else if choice == 5, !waiting.isEmpty {
                let gone = waiting.remove(at: .random(in: waiting.indices, using: &generator))
                let removed = queue.remove(for: gone.tenant) { $0 == gone.id }
                #expect(removed == gone.id)
            } else if !running.isEmpty {
                let ended = running.remove(at: .random(in: running.indices, using: &generator))
                if let next = queue.end(for: ended) {
                    let index = try #require(waiting.firstIndex { $0.id == next })
                    let tenant = waiting.remove(at: index).tenant
                    #expect(!waiting[..<index].contains { $0.tenant == tenant })
                    running.append(tenant)
                }
            }
            let (background, share) = (running.count { $0 == nil }, max(1, limit / 4))
            #expect(running.count <= limit && background <= share)
            #expect(
                running.count == limit
                    || waiting.allSatisfy { $0.tenant == nil && background == share }
            )
        }
    }

    @Test func `queries get the connections that background work may not take`() async throws {
        let server = try ScriptedServer(.range)
        let client = try TestClient(
            endpoint: server.url,
            limits: TimeLimits(firstByte: .seconds(60))
        ) {
            $0.concurrency = 20
        }
        func waiting() -> Double? {
            client.registry.samples().first { $0.name == "engram_objects_requests_waiting" }?.value
        }
        server.hold()
        try await withThrowingTaskGroup(of: [UInt8].self) { group in
            for _ in 0..<30 {
                group.addTask { try await client.store.read("merge", range: 0..<4, for: nil) }
            }
            try await eventually { waiting() == 25 && server.requests.count == 5 }
            for _ in 0..<30 { group.addTask { try await client.read("query") } }
            try await eventually { waiting() == 40 && server.requests.count == 20 }
            #expect(server.requests.count { $0.line.hasSuffix("query") } == 15)

            let cancelled = Task { try await client.read("cancelled") }
            try await eventually { waiting() == 41 }
            cancelled.cancel()
            await #expect(throws: CancellationError.self) { try await cancelled.value }
            server.release()
            for try await _ in group {}
        }
        #expect(server.requests.count == 60 && waiting() == 0)
    }

    @Test func `a request that is cancelled in flight makes room`() async throws {
        let server = try ScriptedServer(.silence, .range)
        let client = try TestClient(endpoint: server.url) { $0.concurrency = 1 }
        let task = Task { try await client.read() }
        try await eventually { server.requests.count == 1 }
        task.cancel()
        await #expect(throws: CancellationError.self) { try await task.value }
        #expect(try await client.read() == Array("abcd".utf8))
    }
}
