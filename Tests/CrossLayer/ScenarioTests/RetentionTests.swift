import ClusterInterface
import Limits
import MetricsModel
import ServerAssembly
import Testing

@testable import ClusterSimulation

@Suite struct RetentionTests {
    @Test func `a rule hides at once, and can be taken back after a restart`() throws {
        try Scenario.play { scenario in
            let tenant = expiredSamples(in: scenario)
            tenant.setRules(for: [0])
            scenario.wait(10)
            #expect(tenant.visibleCount == 2)

            scenario.wait(60)
            for name in scenario.cluster.serviceNames { scenario.cluster.restart(name) }
            scenario.wait(120)
            #expect(tenant.visibleCount == 2)
            tenant.setRules(for: [])
            scenario.wait(10)
            #expect(tenant.visibleCount == 3)
        }
    }

    @Test func `a rule removes after its delay, but not while the overrides file has a mistake`()
        throws
    {
        try Scenario.play { scenario in
            let tenant = expiredSamples(in: scenario)
            tenant.setRules(for: [0])
            scenario.wait(590)
            for server in scenario.cluster.servers.values {
                server.assembly.limits.isFileValid = false
            }
            scenario.wait(150)
            #expect(scenario.logged("removed expired series") == 0)

            for server in scenario.cluster.servers.values {
                server.assembly.limits.isFileValid = true
            }
            scenario.wait(60)
            tenant.setRules(for: [])
            scenario.wait(10)
            #expect(tenant.visibleCount == 2)
        }
    }

    /// A tenant without rules whose blocks have three series, each with a sample that is 25 hours old.
    private func expiredSamples(in scenario: Scenario) -> RetentionWorkload {
        scenario.writer.kill()
        let tenant = RetentionWorkload(in: scenario.cluster)
        tenant.setRules(for: [])
        scenario.wait(10)
        scenario.cluster.perform(withinSeconds: 10) {
            await tenant.write(expiringIn: .seconds(-3600))
        }
        #expect(scenario.flush() && tenant.visibleCount == 3)
        return tenant
    }
}

extension RetentionWorkload {
    fileprivate var visibleCount: Int? { client.cluster.series("simulated[2d]", of: client)?.count }
}
