import ClusterInterface
import HTTPTypes
import MetricsModel
import NIOCore
import Testing

@testable import PrometheusAPI

/// The configuration API of Cortex and Mimir, as `cortextool`, `mimirtool` and Grafana use it.
@Suite struct RuleConfigurationRouteTests {
    /// - Parameter stored: The groups that the store has at the start.
    private func serve(
        limits: TenantLimits = TenantLimits(),
        folder: String? = nil,
        stored: [RuleGroupKey: String] = [:],
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        try await TemporaryStore.with { store in
            let rules: any RuleStore = store
            for (key, group) in stored {
                try await rules.writeRuleGroups(
                    [key: group],
                    of: key.tenant,
                    author: "",
                    maximumCount: 0
                )
            }
            let api = RuleConfigurationAPI(
                store: store,
                limits: LimitsTable(defaults: limits),
                folderGroups: { [folder] tenant in
                    folder.map { [RuleGroupKey(tenant: tenant, namespace: "a.yml", name: "g"): $0] }
                        ?? [:]
                },
                onChange: { _ in }
            )
            try await Client.serve(
                api.routes(beside: RulesAPI { _ in [] }),
                authentication: .header,
                body
            )
        }
    }

    private static let base = "/prometheus/config/v1/rules"

    private static let group = """
        name: a/b c
        interval: 90s
        limit: 0
        rules:
        - alert: Down
          expr: |2
              up
            == 0
          for: 0s
          labels: {severity: "1"}
          annotations:
            text: "line\\n  \\"two\\" é\\n"
        """

    private func post(
        _ client: Client,
        _ group: String,
        to path: String = base + "/ns",
        tenant: String = "red"
    ) async throws -> Client.Answer {
        // `cortextool` and `mimirtool` send no `Content-Type`.
        try await client.send(.post, path, tenant: tenant, body: ByteBuffer(string: group))
    }

    @Test func `a file of objectives is stored whole or not at all, and listed only on request`()
        async throws
    {
        var limits = TenantLimits()
        limits.maxRuleGroups = 2
        try await serve(limits: limits) { client in
            for (names, status, count) in [("abc", 400, 0), ("ab", 202, 2)] {
                let file =
                    "objectives:"
                    + names.map { "\n- {name: \($0), workload: w, target: 99}" }.joined()
                let answer = try await post(client, file)
                #expect(answer.status == status)
                #expect(
                    try await client.get(Self.base + "?objectives=true", tenant: "red").body.ranges(
                        of: "target:"
                    ).count == count
                )
            }
            #expect(try await client.get(Self.base, tenant: "red").body == "{}\n")
            #expect(try await post(client, "{name: a, workload: w, target: 95}").status == 202)
            #expect(
                try await client.get(Self.base + "/ns/a/history", tenant: "red").body.ranges(
                    of: "target:"
                ).count == 2
            )
        }
    }

    @Test func `a group comes back as it was written`() async throws {
        try await serve { client in
            let answer = try await post(client, Self.group, to: Self.base + "/x%2Fy%20%25z")
            #expect(answer.status == 202 && answer.body.hasPrefix(#"{"status":"success""#))
            let path = Self.base + "/x%2Fy%20%25z/a%2Fb%20c"
            let stored = try await client.get(path, tenant: "red")
            #expect(stored.status == 200 && stored.headers[.contentType] == "application/yaml")
            #expect(stored.body.contains("interval: 1m30s") && !stored.body.contains("limit"))
            #expect(!stored.body.contains("for:") && stored.body.contains(#"severity: "1""#))
            // What was read can be written, and nothing changes.
            #expect(try await post(client, stored.body, to: Self.base + "/ns").status == 202)
            let copy = try await client.get(Self.base + "/ns/a%2Fb%20c", tenant: "red")
            #expect(copy.body == stored.body)
            let list = try await client.get("/api/v1/rules", tenant: "red")
            #expect(list.body.contains(#""x/y %z":"#) && list.body.hasPrefix("ns:\n"))
            #expect(try await client.get(Self.base, tenant: "blue").body == "{}\n")
        }
    }

    @Test func `groups are replaced and deleted, and their versions remain`() async throws {
        try await serve { client in
            _ = try await post(client, "{name: g, rules: [{record: a, expr: up}]}")
            _ = try await post(client, "{name: g, rules: [{record: b, expr: up}]}")
            _ = try await post(client, "{name: h, rules: [{record: c, expr: up}]}")
            let group = Self.base + "/ns/g"
            #expect(try await client.get(group, tenant: "red").body.contains(#"record: "b""#))
            #expect(try await client.send(.delete, group, tenant: "red").status == 202)
            for method in [HTTPRequest.Method.get, .delete] {
                let missing = try await client.send(method, group, tenant: "red")
                #expect(missing.status == 404 && missing.body == "group does not exist\n")
            }
            let history = try await client.get(group + "/history", tenant: "red").body
            #expect(history.contains("deleted") && history.contains(#"record: "a""#))
            let first = try #require(history.matches(of: /# version ([0-9]+)/).last?.output.1)
            let rollback = group + "/rollback?version="
            #expect(try await client.send(.post, rollback + first, tenant: "red").status == 202)
            #expect(try await client.get(group, tenant: "red").body.contains(#"record: "a""#))
            #expect(try await client.send(.post, rollback + "99", tenant: "red").status == 404)
            #expect(try await client.send(.post, rollback, tenant: "red").status == 400)
            #expect(try await client.send(.delete, Self.base + "/ns", tenant: "red").status == 202)
            let none = try await client.send(.delete, Self.base + "/ns", tenant: "red")
            #expect(none.status == 404 && none.body == "group namespace does not exist\n")
            #expect(try await client.get(Self.base + "/ns", tenant: "red").body == "{}\n")
        }
    }

    @Test(arguments: ["/prometheus", "/api/prom", ""])
    func `groups of the folder are listed below every prefix, and cannot be changed`(
        prefix: String
    ) async throws {
        let group = "{name: g, rules: [{record: a, expr: up}]}"
        try await serve(folder: group) { client in
            let base = prefix + "/config/v1/rules"
            for path in ["", "/a.yml", "/a.yml/g"] {
                #expect(try await client.get(base + path, tenant: "red").body.contains("record: a"))
            }
            #expect(try await client.get(base + "?source=api", tenant: "red").body == "{}\n")
            let answers = [
                try await post(client, group, to: base + "/a.yml"),
                try await client.send(.delete, base + "/a.yml/g", tenant: "red"),
                try await client.send(.delete, base + "/a.yml", tenant: "red"),
            ]
            #expect(answers.allSatisfy { $0.status == 403 && $0.body.contains("rules.directory") })
            #expect(try await post(client, group, to: base + "/other").status == 202)
        }
    }

    @Test(arguments: ["/a.yml/g", "/a.yml"])
    func `a deletion names the group of the folder that stays in force`(path: String) async throws {
        let group = "{name: g, rules: [{record: a, expr: up}]}"
        let key = RuleGroupKey(tenant: try TenantID("red"), namespace: "a.yml", name: "g")
        try await serve(folder: group, stored: [key: group]) { client in
            let answer = try await client.send(.delete, Self.base + path, tenant: "red")
            #expect(
                answer.status == 202 && answer.body.contains("stays in force"),
                "\(answer.body)"
            )
            #expect(try await client.get(Self.base + "?source=api", tenant: "red").body == "{}\n")
            #expect(try await client.get(Self.base + "/a.yml/g", tenant: "red").status == 200)

            #expect(try await post(client, group, to: Self.base + "/other").status == 202)
            let other = try await client.send(.delete, Self.base + "/other/g", tenant: "red")
            #expect(other.status == 202 && !other.body.contains("stays in force"))
        }
    }

    @Test func `a request that asks for the JSON of Prometheus gets it without a prefix`()
        async throws
    {
        try await serve { client async throws in
            let empty = #"{"status":"success","data":{"groups":[]}}"#
            #expect(try await client.get("/api/v1/rules", tenant: "red").body == "{}\n")
            #expect(try await client.get("/api/v1/rules?type=alert", tenant: "red").body == empty)
            for headers in [[.accept: "application/json"], [.userAgent: "Grafana/12.0.0"]]
                as [HTTPFields]
            {
                #expect(
                    try await client.send(.get, "/api/v1/rules", tenant: "red") {
                        $0.append(contentsOf: headers)
                    }.body == empty
                )
                #expect(
                    try await client.send(.get, Self.base, tenant: "red") {
                        $0.append(contentsOf: headers)
                    }.body == "{}\n"
                )
            }
        }
    }

    @Test
    func `Grafana sees the labels of a group in its rules, and fields without effect are named`()
        async throws
    {
        try await serve { client in
            let group =
                "{name: g, labels: {a: b, c: d}, partial_response_strategy: warn, rules: [{record: a, expr: up, labels: {a: x}}]}"
            #expect(
                try await post(client, group).body.contains(
                    "partial_response_strategy has no effect"
                )
            )
            for path in [Self.base, Self.base + "/ns/g"] {
                let text = try await client.send(.get, path, tenant: "red") {
                    $0[.userAgent] = "Grafana/12.0.0"
                }.body
                #expect(
                    text.ranges(of: "labels:").count == 1 && text.contains(#"a: "x""#)
                        && text.contains(#"c: "d""#),
                    "\(text)"
                )
            }
        }
    }

    /// YAML with thirty lists, each of which contains two aliases of the previous list.
    private static let multiplyingAliases: String = {
        var yaml = "name: &a0 [x]\n"
        for level in 1...30 { yaml += "l\(level): &a\(level) [*a\(level - 1), *a\(level - 1)]\n" }
        return yaml + "? *a30\n: 1\n"
    }()

    @Test func `merge keys are resolved`() async throws {
        try await serve { client in
            let group = """
                name: g
                rules:
                - &one {alert: A, expr: up, labels: &labels {a: b, c: d}}
                - {<<: *one, alert: B, labels: {<<: *labels, a: x}}
                """
            #expect(try await post(client, group).status == 202)
            let stored = try await client.get(Self.base + "/ns/g", tenant: "red").body
            #expect(
                stored.contains(
                    "alert: \"B\"\n  expr: \"up\"\n  labels:\n    a: \"x\"\n    c: \"d\""
                )
            )
        }
    }

    @Test(arguments: [
        ("{name: g, rules: [{record: a, expr: up(}]}", "could not parse expression"),
        ("{name: g, rules: [{record: a, expr: up, typo: 1}]}", "a rule has no field \"typo\""),
        ("{name: g, rules: []}", "rule group 'g' has no rules"),
        ("{rules: [{record: a, expr: up}]}", "Groupname must not be empty"),
        ("{name: g, source_tenants: [a], rules: [{record: a, expr: up}]}", "source_tenants"),
        ("[", "1:"),
        (multiplyingAliases, "more than 1000000 keys and values"),
        (group + "\n---\n" + group, "a second YAML document starts here"),
        ("", "Groupname must not be empty"),
    ])
    func `a wrong group is refused with the reason`(group: String, reason: String) async throws {
        try await serve { client in
            let answer = try await post(client, group)
            #expect(answer.status == 400 && answer.body.contains(reason), "\(answer.body)")
            #expect(try await client.get(Self.base, tenant: "red").body == "{}\n")
        }
    }

    @Test func `limits count names, so that a full tenant can still change its groups`()
        async throws
    {
        var limits = TenantLimits()
        limits.maxRuleGroups = 1
        limits.maxRulesPerRuleGroup = 2
        try await serve(limits: limits) { client in
            let rule = "{record: a, expr: up}"
            #expect(try await post(client, "{name: g, rules: [\(rule)]}").status == 202)
            #expect(try await post(client, "{name: g, rules: [\(rule), \(rule)]}").status == 202)
            let rules = try await post(client, "{name: g, rules: [\(rule), \(rule), \(rule)]}")
            #expect(rules.status == 400 && rules.body.contains("(limit: 2 actual: 3) exceeded"))
            let groups = try await post(client, "{name: h, rules: [\(rule)]}")
            #expect(groups.status == 400 && groups.body.contains("(limit: 1 actual: 2) exceeded"))
        }
    }

    @Test func `an interval below the limit is refused`() async throws {
        var limits = TenantLimits()
        limits.minRuleEvaluationIntervalMilliseconds = 30_000
        try await serve(limits: limits) { client in
            let rules = "rules: [{record: a, expr: up}]"
            #expect(try await post(client, "{name: g, interval: 30s, \(rules)}").status == 202)
            #expect(try await post(client, "{name: g, \(rules)}").status == 202)
            let answer = try await post(client, "{name: g, interval: 29s, \(rules)}")
            #expect(answer.status == 400 && answer.body.contains("(limit: 30s actual: 29s)"))
        }
    }

    @Test func `a tenant with the right to do so may name other tenants as sources`() async throws {
        let group = "{name: g, source_tenants: [blue, green], rules: [{record: a, expr: up}]}"
        try await serve { client in
            let answer = try await post(client, group)
            #expect(answer.status == 400 && answer.body.contains("limits.ruleFederation"))
        }
        var limits = TenantLimits()
        limits.allowsRuleFederation = true
        try await serve(limits: limits) { client in
            #expect(try await post(client, group).status == 202)
            let stored = try await client.get(Self.base + "/ns/g", tenant: "red").body
            #expect(stored.contains("source_tenants:\n- \"blue\"\n- \"green\"\n"), "\(stored)")
        }
    }

    @Test func `a long history ends early, and its older versions can be restored`() async throws {
        try await serve { client async throws in
            let (group, text) = (Self.base + "/ns/g", String(repeating: "x", count: 3 << 20))
            _ = try await post(client, "{name: g, rules: [{record: first, expr: up}]}")
            let before = try await client.get(group + "/history", tenant: "red").body
            let first = try #require(before.firstMatch(of: /# version ([0-9]+)/)?.output.1)
            #expect(!before.contains("The list ends here"))
            for name in ["a", "b", "c"] {
                let rule = "{record: \(name), expr: up, labels: {l: \(text)}}"
                #expect(try await post(client, "{name: g, rules: [\(rule)]}").status == 202)
            }
            let history = try await client.get(group + "/history", tenant: "red").body
            #expect(history.hasSuffix("because it has reached 8 MiB.\n"))
            #expect(history.utf8.split(separator: UInt8(ascii: "#")).count == 4)
            let rollback = group + "/rollback?version=" + first
            #expect(try await client.send(.post, rollback, tenant: "red").status == 202)
            #expect(try await client.get(group, tenant: "red").body.contains("first"))
        }
    }
}
