import AlertSending
import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Rules of one tenant that must not harm the others, or outlive their tenant.
    @Suite(.timeLimit(.minutes(5))) struct HostileRuleTests {}
}

extension IntegrationTests.HostileRuleTests {
    private static let tenant = "team"
    private static let arguments = ["--auth-mode", "header"]
    private static let large =
        #"{{ $x := printf "%10000s" "" }}"#
        + String(repeating: "{{ $x = print $x $x $x $x $x $x $x $x $x $x }}", count: 2)

    private static func alert(
        _ name: String,
        _ template: String,
        on expression: String = "vector(1)"
    ) -> String {
        "{alert: \(name), expr: '\(expression)', annotations: {a: '\(template)'}}"
    }

    private static func put(_ name: String, _ rules: [String], into engram: EngramProcess) throws {
        let group = "{name: \(name), interval: 1s, rules: [\(rules.joined(separator: ", "))]}"
        let request = HTTPRequest.post("/prometheus/config/v1/rules/n", Array(group.utf8))
        let answer = try engram.send(request.tenant(tenant))
        try #require(answer.status == 202, "\(answer.text)")
    }

    private static func rules(in engram: EngramProcess) throws -> String {
        try engram.send(.get("/prometheus/api/v1/rules").tenant(tenant)).text
    }

    private static func query(
        _ text: String,
        of tenant: String = tenant,
        in engram: EngramProcess
    ) throws -> String {
        try engram.send(.get("/prometheus/api/v1/query", [("query", text)]).tenant(tenant)).text
    }

    /// Writes series named `m`, each with more labels.
    private static func write(_ labels: [[(String, String)]], to engram: EngramProcess) throws {
        var request = WriteRequestEncoder()
        for labels in labels {
            request.add(Labels([("__name__", "m")] + labels), timestamp: Moment.now, value: 1)
        }
        let answer = try engram.send(.push(request).tenant(tenant))
        try #require(answer.isSuccess, "\(answer.text)")
    }

    /// A group that computes for minutes, over the series of ``writeMany(to:)``.
    private static let endless = (0..<200).map {
        alert("A\($0)", "{{ range 100000 }}{{ end }}", on: "m")
    }

    private static func writeMany(to engram: EngramProcess) throws {
        try write((0..<3000).map { [("n", "\($0)")] }, to: engram)
    }

    /// Waits until rules have made queries; nobody else may have made any since the start.
    private static func awaitQueries(_ count: Int, in engram: EngramProcess) throws {
        try eventually(within: 120, "queries of rules") {
            (try? engram.metric("engram_querier_queries_total")) ?? 0 >= Double(count)
        }
    }

    @Test func `templates without an end give errors, in little memory`() throws {
        let engram = try EngramProcess.measured(Self.arguments)
        try Self.writeMany(to: engram)
        let templates = [
            "{{ $a := args 1 }}{{ range 20000 }}{{ $a = args $a }}{{ end }}{{ $a }}",
            "{{ $a := args 1 }}{{ range 40 }}{{ $a = args $a $a }}{{ end }}{{ $a }}",
            "{{ range 100000 }}{{ range 100000 }}{{ break }}{{ end }}{{ end }}",
            Self.large + "{{ print" + String(repeating: " $x", count: 4000) + " }}",
        ]
        try Self.put("each", templates.enumerated().map { Self.alert("A\($0)", $1) }, into: engram)
        try Self.put("sum", [Self.alert("B", Self.large + "{{ $x }}", on: "m")], into: engram)
        try eventually(within: 120, "errors", every: 0.2) {
            let rules = try Self.rules(in: engram)
            return rules.ranges(of: "error expanding template").count == templates.count
                && rules.contains("labels and annotations are too large")
        }
        #expect(try engram.peakSize() < 400 << 20)
    }

    @Test func `queries of other tenants are answered while templates compute`() throws {
        let engram = try EngramProcess.single(Self.arguments)
        try Self.writeMany(to: engram)
        for number in 0..<8 { try Self.put("g\(number)", Self.endless, into: engram) }
        try Self.awaitQueries(8, in: engram)
        // The second one needs a turn on a core.
        for text in ["1", "count_over_time(vector(1)[1h:1s])"] {
            #expect(try Self.query(text, of: "other", in: engram).contains(#""status":"success""#))
        }
        #expect(try engram.metric("engram_rules_evaluations_total") == 0)
    }

    @Test func `a group that was under way at two deaths is set aside until it changes`() throws {
        let engram = try EngramProcess.single(Self.arguments)
        try Self.writeMany(to: engram)
        try Self.put("g", Self.endless, into: engram)
        for _ in 0..<2 {
            try Self.awaitQueries(1, in: engram)
            engram.killNow()
            try engram.start()
        }
        let metric = "engram_rules_groups_set_aside"
        try eventually(within: 60, "the metric") { try engram.metric(metric) == 1 }
        #expect(try Self.rules(in: engram).contains(#""lastError":"the group is set aside"#))
        #expect(engram.log.contains("a rule group is set aside"))

        try Self.put("g", [Self.alert("A", "fine")], into: engram)
        try eventually(within: 60, "an evaluation") {
            try Self.rules(in: engram).contains(#""health":"ok""#) && engram.metric(metric) == 0
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `a stop does not wait for an endless group, and is no death`() throws {
        let engram = try EngramProcess.single(Self.arguments)
        try Self.writeMany(to: engram)
        try Self.put("g", Self.endless, into: engram)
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
            Self.arguments + ["--rules-alertmanagers", "http://127.0.0.1:\(alertmanager.port)"]
        )
        try Self.write([[("cafe\u{301}", "2"), ("caf\u{E9}", "1")]], to: engram)
        try Self.put("g", ["{record: r, expr: m}", "{alert: A, expr: m}"], into: engram)
        try eventually(within: 60, "a notification") { alertmanager.requests > 0 }
        let both = Array("\"cafe\u{301}\":\"2\",\"caf\u{E9}\":\"1\"".utf8)
        for text in [alertmanager.lastBody, try Self.query("r", in: engram)] {
            #expect(text.utf8.firstRange(of: both) != nil, "\(text)")
        }
        try eventually(within: 60, "the alert") {
            try Self.rules(in: engram).utf8.firstRange(of: both) != nil
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `the rules of a deleted tenant stop, from the API and from a folder`() throws {
        let folder = try ScratchFolder("rules")
        try FileManager.default.createDirectory(
            atPath: folder.file(Self.tenant),
            withIntermediateDirectories: true
        )
        let file = "groups: [{name: f, interval: 1s, rules: [{record: filed, expr: time()}]}]"
        try folder.write(file, to: Self.tenant + "/a.yml")
        let engram = try EngramProcess.single(Self.arguments + ["--rules-directory", folder.path])
        try Self.put("g", ["{record: stored, expr: time()}"], into: engram)
        let count = #"count({__name__=~"filed|stored"})"#
        try eventually(within: 60, "samples") {
            try Self.query(count, in: engram).contains(#""2"]"#)
        }

        #expect(try engram.send(.post("/purger/delete_tenant").tenant(Self.tenant)).status == 200)
        // The state of the deleted group is the last thing that goes.
        try eventually(within: 60, "the end of the rules", every: 0.2) {
            try Self.rules(in: engram).contains("its tenant was deleted")
                && engram.send(.get("/purger/delete_tenant_status").tenant(Self.tenant)).text
                    .contains(#""rule_states":1"#)
        }
        #expect(try !Self.rules(in: engram).contains(#""name":"stored""#))
        #expect(try Self.query(#"{__name__=~".+"}[1h]"#, in: engram).contains(#""result":[]"#))
        #expect(try engram.stop() == 0)
    }
}
