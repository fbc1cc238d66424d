import ClusterInterface
import MetricsModel
import Ruling
import ServerAssembly
import Testing

@testable import ClusterSimulation

@Suite struct RuleTests {
    private let webhook = Webhook()

    @Test func `queriers take over rules from each other, and no evaluation is missing`() throws {
        try Scenario.play(webhook: webhook) { scenario in
            for number in 0..<12 {
                scenario.setGroup("g\(number)", every: 5, "{record: time_\(number), expr: time()}")
            }
            try scenario.wait { scenario.areGroupsShared(12, by: 2) }
            scenario.cluster.queriers[0].process?.kill()
            try scenario.wait { scenario.areGroupsShared(12, by: 1) }
            scenario.cluster.start("querier-1")
            try scenario.wait { scenario.areGroupsShared(12, by: 2) }
            scenario.cluster.servers["querier-2"]?.terminate()
            try scenario.wait(atMost: 15) { scenario.areGroupsShared(12, by: 1) }
            scenario.wait(30)

            let recorded = try #require(
                scenario.cluster.series("{__name__=~'time_.*'}[1h]", of: scenario.client)
            )
            #expect(recorded.count == 12)
            for (_, times, values) in recorded {
                #expect(Set(zip(times.dropFirst(), times).map(-)) == [5000])
                #expect(values == times.map { Double($0) / 1000 })
                #expect(times.max() ?? 0 > scenario.cluster.simulator.wallClock - 6000)
            }
        }
    }

    @Test func `alerts fire and end after the database has been away for longer than a lease`()
        throws
    {
        try Scenario.play(webhook: webhook) { scenario in
            let start = scenario.cluster.simulator.wallClock / 1000
            scenario.setGroup(
                "g",
                every: 5,
                "{record: newest, expr: 'max(timestamp(simulated)) - \(start)'}, {alert: High, expr: newest > 240 < 270}"
            )
            scenario.wait(180)
            scenario.database.stopServer()
            scenario.wait(55)
            #expect(webhook.messages == [])
            scenario.wait(60)
            #expect(webhook.messages == ["High fires", "High is resolved"])
            scenario.database.startServer(clockError: 0)
        }
    }

    @Test func `a rule waits for the backlog if ingesters restart between two evaluations`() throws
    {
        try Scenario.play(webhook: webhook) { scenario in
            scenario.writer.kill()
            let sender = SampleSender(of: scenario.client.tenant, in: scenario.cluster)
            sender.start()
            scenario.setGroup("g", every: 60, "{record: lag, expr: time() - max(clock) / 1000}")
            func lags() -> [Double] {
                scenario.cluster.series("lag[1h]", of: scenario.client)?.first?.values ?? []
            }
            try scenario.wait(atMost: 200) { lags().count == 2 }

            // The sender tries again only after the next evaluation is due.
            sender.isAway = true
            for ingester in scenario.ingesters { ingester.crash() }
            for ingester in scenario.ingesters { ingester.start() }
            scenario.wait(75)
            sender.isAway = false
            try scenario.wait { lags().count == 3 }
            #expect(lags().filter { $0 > 10 } == [])
        }
    }

    enum Restart: CaseIterable { case distributors, slowDistributors, twoIngesters, sender }

    @Test(arguments: Restart.allCases.map { ($0, 5) } + [(.distributors, 60)])
    func `a rule waits for samples that a restart has delayed`(
        restart: Restart,
        interval: Int
    ) throws {
        try Scenario.play(webhook: webhook) { scenario in
            scenario.writer.kill()
            let cluster = scenario.cluster
            let sender = SampleSender(of: scenario.client.tenant, in: cluster)
            sender.start()
            scenario.setGroup(
                "g",
                every: interval,
                "{record: lag, expr: time() - max(clock) / 1000}"
            )
            scenario.setGroup("h", every: interval, "{alert: Old, expr: lag > 15}")
            func lags() -> [Double] {
                cluster.series("lag[1h]", of: scenario.client)?.first?.values ?? []
            }
            try scenario.wait(atMost: 400) { lags().count >= 5 }

            // The restart begins 25 s before an evaluation, and the sender retries only after that evaluation is due.
            let last = try #require(
                cluster.series("lag[1h]", of: scenario.client)?.first?.timestamps.last
            )
            try scenario.wait { (cluster.simulator.wallClock - last) / 1000 % 60 == 35 }
            sender.isAway = true
            switch restart {
            case .distributors, .slowDistributors:
                for endpoint in cluster.distributors { endpoint.process?.kill() }
                if restart == .slowDistributors { scenario.wait(180) }
                for endpoint in cluster.distributors { cluster.start(endpoint.name) }
            case .twoIngesters:
                for ingester in scenario.ingesters.dropFirst() { ingester.crash() }
                for ingester in scenario.ingesters.dropFirst() { ingester.start() }
            case .sender: break
            }
            scenario.wait(40)
            sender.isAway = false
            scenario.wait(120)
            #expect(lags().count >= 5 + 180 / interval)
            #expect(lags().filter { $0 > 15 } == [])
            #expect(webhook.messages == [])
            #expect(scenario.logged("later than usual") > 0)
        }
    }

    @Test func `a rule does not take the samples of a failed write for a delivered backlog`() throws
    {
        try Scenario.play(ingestersPerZone: 2, webhook: webhook) { scenario in
            scenario.writer.kill()
            let (cluster, tenant) = (scenario.cluster, scenario.client.tenant)
            let sender = SampleSender(of: tenant, in: cluster)
            sender.start()
            scenario.setGroup("g", every: 60, "{record: lag, expr: time() - max(clock) / 1000}")
            func lags() -> [Double] {
                cluster.series("lag[1h]", of: scenario.client)?.first?.values ?? []
            }
            try scenario.wait(atMost: 400) { lags().count >= 5 }
            let last = try #require(
                cluster.series("lag[1h]", of: scenario.client)?.first?.timestamps.last
            )
            func waitUntil(second: Int64) throws {
                try scenario.wait { (cluster.simulator.wallClock - last) / 1000 % 60 == second }
            }
            try waitUntil(second: 35)
            sender.isAway = true

            // One zone stays up, and stores a write that fails shortly before the next evaluation.
            try waitUntil(second: 54)
            let stopped = scenario.ingesters.enumerated().filter { $0.offset % 3 > 0 }.map(
                \.element
            )
            for ingester in stopped { ingester.crash() }
            #expect(!scenario.write())
            for ingester in stopped { ingester.start() }
            try waitUntil(second: 20)
            sender.isAway = false
            try scenario.wait { lags().count >= 6 }
            #expect(lags().filter { $0 > 15 } == [])
        }
    }

    @Test func `rules go on after ten minutes without a distributor`() throws {
        try Scenario.play(webhook: webhook) { scenario in
            scenario.setGroup(
                "g",
                every: 5,
                "{alert: Gone, expr: 'absent_over_time(simulated[20s])'}"
            )
            scenario.wait(60)
            for endpoint in scenario.cluster.distributors { endpoint.process?.kill() }
            scenario.wait(580)
            #expect(webhook.messages == [])
            scenario.wait(100)
            #expect(webhook.messages == ["Gone fires"])
        }
    }

    @Test func `rules go on a minute after their sender has stopped, and are then on time`() throws
    {
        try Scenario.play(webhook: webhook) { scenario in
            scenario.setGroup("g", every: 5, "{record: now, expr: time()}")
            func age() -> Int64 {
                let last = scenario.cluster.series("now[1h]", of: scenario.client)?.first?.1.last
                return scenario.cluster.simulator.wallClock - (last ?? 0)
            }
            scenario.wait(60)
            scenario.writer.kill()
            scenario.wait(80)
            for _ in 0..<30 {
                #expect(age() < 7000)
                scenario.wait(7)
            }
        }
    }

    @Test(arguments: [1, 2])
    func `groups and their alerts go on if queriers die without the database`(deaths: Int) throws {
        try Scenario.play(webhook: webhook) { scenario in
            let end = scenario.cluster.simulator.wallClock / 1000 + 200
            for number in 0..<8 {
                scenario.setGroup(
                    "g\(number)",
                    every: 5,
                    "{alert: A\(number), for: 10s, expr: vector(time()) < \(end)}"
                )
            }
            scenario.wait(100)
            #expect(scenario.areGroupsShared(8, by: 2) && webhook.messages.count == 8)
            scenario.database.stopServer()
            scenario.wait(45)
            #expect(scenario.areGroupsShared(8, by: 2))
            for querier in scenario.cluster.queriers.prefix(deaths) { querier.process?.kill() }
            scenario.cluster.start("querier-2")
            try scenario.wait(atMost: 40) { scenario.areGroupsShared(8, by: 1) }
            scenario.wait(60)
            #expect(webhook.messages.dropFirst(8).sorted() == (0..<8).map { "A\($0) is resolved" })
            scenario.cluster.start("querier-1")
            scenario.endOutage()
            try scenario.wait { scenario.areGroupsShared(8, by: 2) }
            #expect(webhook.messages.count == 16)
        }
    }
}

extension Scenario {
    fileprivate func setGroup(_ name: String, every seconds: Int, _ rules: String) {
        database.write(
            "{name: \(name), interval: \(seconds)s, rules: [\(rules)]}",
            as: RuleGroupKey(tenant: client.tenant, namespace: "story", name: name)
        )
    }

    /// Whether exactly `queriers` queriers run and share the `count` groups, with at least one group each.
    fileprivate func areGroupsShared(_ count: Int, by queriers: Int) -> Bool {
        let counts = cluster.queriers.compactMap { $0.role?.ruler?.groups(of: client.tenant).count }
        return counts.count == queriers && counts.reduce(0, +) == count && !counts.contains(0)
    }
}
