import Testing

@testable import ClusterSimulation

@Suite struct RefusedValueTests {
    @Test(arguments: [false, true])
    func `a refused value is in no memory, log or block`(hasFlushed: Bool) throws {
        try Scenario.play { scenario in
            let machine = scenario.ingesters[0]
            if !hasFlushed { machine.crash() }
            scenario.wait(20)
            scenario.writer.kill()
            if hasFlushed { try scenario.restart(machine) } else { machine.start() }
            try scenario.waitUntilReady()
            for _ in 0..<12 {
                let isRefused = scenario.succeeds { [client = scenario.client] in
                    await client.writeSecondValue()
                }
                #expect(isRefused)
            }
            try scenario.expectAllSamples()

            machine.crash()
            machine.start()
            try scenario.waitUntilReady()
            // A graceful restart flushes the ingester. If it had kept a refused value, queries would now return that
            // value, because samples in blocks take precedence over those in the memory of the other ingesters.
            try scenario.restart(machine)
            try scenario.expectAllSamples()
            #expect(scenario.flush())
        }
    }
}
