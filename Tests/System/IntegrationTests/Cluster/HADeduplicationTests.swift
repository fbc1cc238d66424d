import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// What an operator sees of HA replicas, and can change.
    @Suite struct HADeduplicationTests {}
}

extension IntegrationTests.HADeduplicationTests {
    private static let tenant = "replicated"

    @Test
    func `an operator sees the replicas and elects one, and clusters above the limit are refused`()
        throws
    {
        let engram = try EngramProcess.single([
            "--limits-accept-ha-samples", "true", "--limits-ha-replica-label", "server",
            "--limits-ha-max-clusters", "1", "--auth-mode", "header",
        ])
        func push(_ server: String, cluster: String = "eu") throws -> HTTPAnswer {
            var body = WriteRequestEncoder()
            let labels = Labels([
                ("__name__", "up"), ("cluster", cluster), ("server", server), ("zone", "z"),
            ])
            body.add(labels, timestamp: Moment.now, value: 1)
            return try engram.send(.push(body).tenant(Self.tenant))
        }
        #expect(try push("one").status == 204)
        let other = try push("two")
        #expect(other.status == 202 && other.text.contains("another replica"))
        let third = try push("one", cluster: "us")
        #expect(third.status == 400 && third.text.contains("too_many_ha_clusters"))
        #expect(try engram.electedReplica() == "one")
        let page = try engram.send(.get("/distributor/ha_tracker")).text
        #expect(page.contains("<td>eu</td>") && page.contains("two ("))

        let path = "/distributor/ha_tracker?tenant=\(Self.tenant)&cluster=eu&replica=two"
        #expect(try engram.send(.post(path)).status == 204)
        #expect(try push("two").status == 204)
        #expect(try push("one").status == 202)
        // The election is still known after a restart.
        #expect(try engram.stop() == 0)
        try engram.start()
        #expect(try push("one").status == 202)
        #expect(try engram.electedReplica() == "two")
        let labels = try engram.queries(tenant: Self.tenant).get("/api/v1/labels").text
        #expect(labels.contains("zone") && !labels.contains("server"))
    }
}
