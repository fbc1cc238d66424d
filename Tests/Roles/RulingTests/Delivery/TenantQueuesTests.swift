import ClusterInterface
import MetricsModel
import Scheduling
import Testing

@testable import Ruling

@Suite struct TenantQueuesTests {
    private var queues = TenantQueues(AlertmanagerQueue())

    @Test mutating func `tenants take turns`() throws {
        queues.add((0..<1000).map { alert($0) }, of: try .example(of: "a"), at: 0)
        queues.add([alert(1)], of: try .example(of: "b"), at: 0)
        var order = ""
        while let (tenant, batch) = queues.take(at: 0) {
            _ = queues.taken(batch, of: tenant, at: 0)
            order += tenant.name
        }
        #expect(order == "abaaa" && queues.count == 0)
    }

    @Test func `a tenant whose alerts pile up loses some at its share, and others lose none`()
        throws
    {
        let ledger = MemoryLedger()
        ledger.setLimit(1 << 20, for: .notifications)
        var queues = TenantQueues(AlertmanagerQueue(), ledger: ledger)
        for first in stride(from: 0, to: 10_000, by: 1000) {
            queues.add((first..<first + 1000).map { alert($0) }, of: try .example(of: "a"), at: 0)
        }
        let kept = queues.count
        #expect(kept < 10_000 && (900_000...1 << 20).contains(ledger.size(of: .notifications)))
        queues.add((0..<200).map { alert($0) }, of: try .example(of: "b"), at: 0)
        #expect(queues.count == kept + 200)
        #expect(queues.deliveryError(of: try TenantID("a")) != nil)
        while let (tenant, batch) = queues.take(at: 0) {
            _ = queues.taken(batch, of: tenant, at: 0)
        }
        #expect(ledger.size(of: .notifications) == 0)
    }

    @Test
    mutating func `tenants whose requests fail wait by themselves, and leave room for others`()
        throws
    {
        for number in 0..<20 { queues.add([alert(1)], of: try .example(of: "bad\(number)"), at: 0) }
        while let (tenant, batch) = queues.take(at: 0) {
            _ = queues.failed(batch, of: tenant, because: "status 412", at: 0)
        }
        // The retries of these tenants hang: the test takes their batches and never finishes them.
        var hanging = 0
        while queues.take(at: 500) != nil { hanging += 1 }
        #expect(hanging == 4 && queues.failingSince == 0)
        queues.add([alert(1)], of: try .example(of: "good"), at: 500)
        let next = queues.take(at: 500)
        #expect(next?.tenant.name == "good")
        #expect(queues.deliveryError(of: try TenantID("good")) == nil)
        #expect(
            queues.deliveryError(of: try TenantID("bad0"))
                == "an Alertmanager has taken no alerts since 1970-01-01T00:00:00.000Z: status 412"
        )
    }

    @Test mutating func `a failure is reported again only if its cause changes`() throws {
        queues.add([alert(1)], of: .example, at: 0)
        var reported: [Bool] = []
        for (index, cause) in ["no answer", "no answer", "status 404", "status 404"].enumerated() {
            let now = Int64(index) * 15_000
            let next = queues.take(at: now)
            let (tenant, batch) = try #require(next)
            reported.append(queues.failed(batch, of: tenant, because: cause, at: now))
        }
        #expect(reported == [true, false, true, false])
    }

    @Test func `a batch that is refused is halved, until only the bad alert is given up`() {
        func check(_ empty: some ReceiverQueue) {
            var queues = TenantQueues(empty)
            queues.add((0..<600).map { alert($0) }, of: .example, at: 0)
            var arrived: Set<String> = []
            var requests = 0
            while let (tenant, batch) = queues.take(at: 0) {
                requests += 1
                if batch.alerts.count > 100 || batch.instances.contains("77") {
                    _ = queues.refused(batch, of: tenant, at: 0)
                } else {
                    arrived.formUnion(batch.instances)
                    _ = queues.taken(batch, of: tenant, at: 0)
                }
            }
            #expect(arrived.count == 599 && requests < 60)
            #expect(
                queues.takeReports().map(\.report.drops).filter { !$0.isEmpty } == [[.refused: 1]]
            )
            #expect(
                queues.deliveryError(of: .anonymous)
                    == "alerts were not delivered to \(empty.receiver), because they were refused"
            )
        }
        check(AlertmanagerQueue())
        check(WebhookQueue(webhook: "hook"))
    }
}
