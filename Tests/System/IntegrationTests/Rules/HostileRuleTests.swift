import AlertSending
import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Rules of one tenant that must not harm the others, or outlive their tenant.
    @Suite struct HostileRuleTests {}
}

extension IntegrationTests.HostileRuleTests {
    private static func query(
        _ text: String,
        of tenant: String = RuleTenant.name,
        in engram: EngramProcess
    ) throws -> String {
        try engram.send(.get("/prometheus/api/v1/query", [("query", text)]).tenant(tenant)).text
    }

    /// A group that computes for minutes, over the series of `RuleTenant.writeMany(to:)`.
    private static let endless = (0..<200).map {
        RuleTenant.alert("A\($0)", "{{ range 100000 }}{{ end }}", on: "m")
    }

    /// Waits until rules have made queries; nobody else may have made any since the start.
    private static func awaitQueries(_ count: Int, in engram: EngramProcess) throws {
        try eventually(within: 120, "queries of rules") {
            (try? engram.metric("engram_querier_queries_total")) ?? 0 >= Double(count)
        }
    }

    @Test func `queries of other tenants are answered while templates compute`() throws {
        let engram = try EngramProcess.single(RuleTenant.arguments)
        try RuleTenant.writeMany(to: engram)
        for number in 0..<8 { try RuleTenant.put("g\(number)", Self.endless, into: engram) }
        try Self.awaitQueries(8, in: engram)
        // The second query is evaluated on a worker thread, so it needs a time slice from the scheduler.
        for text in ["1", "count_over_time(vector(1)[1h:1s])"] {
            #expect(try Self.query(text, of: "other", in: engram).contains(#""status":"success""#))
        }
        #expect(try engram.metric("engram_rules_evaluations_total") == 0)
    }

    @Test func `a group that was under way at two deaths is set aside until it changes`() throws {
        let engram = try EngramProcess.single(RuleTenant.arguments)
        try RuleTenant.writeMany(to: engram)
        try RuleTenant.put("g", Self.endless, into: engram)
        for _ in 0..<2 {
            try Self.awaitQueries(1, in: engram)
            engram.killNow()
            try engram.start()
        }
        let metric = "engram_rules_groups_set_aside"
        try eventually(within: 60, "the metric") { try engram.metric(metric) == 1 }
        #expect(try RuleTenant.rules(in: engram).contains(#""lastError":"the group is set aside"#))
        #expect(engram.log.contains("a rule group is set aside"))

        try RuleTenant.put("g", [RuleTenant.alert("A", "fine")], into: engram)
        try eventually(within: 60, "an evaluation") {
            try RuleTenant.rules(in: engram).contains(#""health":"ok""#)
                && engram.metric(metric) == 0
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `a stop does not wait for an endless group, and is no death`() throws {
        let engram = try EngramProcess.single(RuleTenant.arguments)
        try RuleTenant.writeMany(to: engram)
        try RuleTenant.put("g", Self.endless, into: engram)
        for _ in 0..<2 {
            try Self.awaitQueries(1, in: engram)
            #expect(try engram.stop() == 0, "\(engram.log)")
            try engram.start()
        }
        try Self.awaitQueries(1, in: engram)
        #expect(try engram.metric("engram_rules_groups_set_aside") == 0)
        #expect(!engram.log.contains("a rule fails") && !engram.log.contains("have to wait"))
    }

    @Test func `label names that only look alike reach alerts, recordings and Alertmanager`() throws
    {
        let alertmanager = try DocumentServer("")
        let engram = try EngramProcess.single(
            RuleTenant.arguments + [
                "--rules-alertmanagers", "http://127.0.0.1:\(alertmanager.port)",
            ]
        )
        try RuleTenant.write([[("cafe\u{301}", "2"), ("caf\u{E9}", "1")]], to: engram)
        try RuleTenant.put("g", ["{record: r, expr: m}", "{alert: A, expr: m}"], into: engram)
        try eventually(within: 60, "a notification") { alertmanager.requests > 0 }
        let both = Array("\"cafe\u{301}\":\"2\",\"caf\u{E9}\":\"1\"".utf8)
        for text in [alertmanager.lastBody, try Self.query("r", in: engram)] {
            #expect(text.utf8.firstRange(of: both) != nil, "\(text)")
        }
        try eventually(within: 60, "the alert") {
            try RuleTenant.rules(in: engram).utf8.firstRange(of: both) != nil
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `the rules of a deleted tenant stop, from the API and from a folder`() throws {
        let folder = try ScratchFolder("rules")
        try FileManager.default.createDirectory(
            atPath: folder.file(RuleTenant.name),
            withIntermediateDirectories: true
        )
        let file = "groups: [{name: f, interval: 1s, rules: [{record: filed, expr: time()}]}]"
        try folder.write(file, to: RuleTenant.name + "/a.yml")
        let engram = try EngramProcess.single(
            RuleTenant.arguments + ["--rules-directory", folder.path]
        )
        try RuleTenant.put("g", ["{record: stored, expr: time()}"], into: engram)
        let count = #"count({__name__=~"filed|stored"})"#
        try eventually(within: 60, "samples") {
            try Self.query(count, in: engram).contains(#""2"]"#)
        }

        #expect(
            try engram.send(.post("/purger/delete_tenant").tenant(RuleTenant.name)).status == 200
        )
        // The state of the deleted group is the last thing that goes.
        try eventually(within: 60, "the end of the rules", every: 0.2) {
            try RuleTenant.rules(in: engram).contains("its tenant was deleted")
                && engram.send(.get("/purger/delete_tenant_status").tenant(RuleTenant.name)).text
                    .contains(#""rule_states":1"#)
        }
        #expect(try !RuleTenant.rules(in: engram).contains(#""name":"stored""#))
        #expect(try Self.query(#"{__name__=~".+"}[1h]"#, in: engram).contains(#""result":[]"#))
        #expect(try engram.stop() == 0)
    }
}
