import BackgroundWork
import Logging
import ServiceLifecycle
import TestSupport
import Testing

@Suite(.timeLimit(.minutes(1))) struct PeriodicJobTests {
    private let clock = ManualClock(sleep: .skips)

    @Test(arguments: zip([true, false], [[0, 1100, 2200], [1000, 2100, 3200]] as [[Int64]]))
    func `the pause begins when a round has ended`(startsAtOnce: Bool, expected: [Int64]) async {
        var times: [Int64] = []
        let job = PeriodicJob(every: .seconds(1), startsAtOnce: startsAtOnce, on: clock)
        await job.run(until: times.count == 3) {
            times.append(clock.uptime)
            clock.advance(by: .milliseconds(100))
        }
        #expect(times == expected)
    }

    @Test func `each pause has the current interval, times the jitter`() async {
        var times: [Int64] = []
        let job = PeriodicJob(every: .seconds(times.count + 1), jitter: 0.25...0.5, on: clock)
        await job.run(until: times.count == 3) { times.append(clock.uptime) }
        #expect(times == [500, 1500, 3000])
    }

    @Test func `a stop cancels the round, but not what follows the job`() async throws {
        struct Hanging: Service {
            let begun = AsyncStream.makeStream(of: Never.self)

            func run() async {
                var rounds = 0
                await PeriodicJob(every: .seconds(1), on: ManualClock(sleep: .skips)).run {
                    begun.continuation.finish()
                    let endless = AsyncStream.makeStream(of: Never.self)
                    for await _ in endless.stream {}
                    rounds += 1
                }
                #expect(rounds == 1 && !Task.isCancelled)
            }
        }
        let service = Hanging()
        let group = ServiceGroup(services: [service], logger: Logger(label: "test"))
        let running = Task { try await group.run() }
        for await _ in service.begun.stream {}
        await group.triggerGracefulShutdown()
        try await running.value
    }
}
