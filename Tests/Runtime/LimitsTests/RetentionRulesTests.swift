import ClusterInterface
import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import ConfigurationText
@testable import Limits

@Suite struct RetentionRulesTests {
    private static func policy(_ rules: String) throws -> RetentionPolicy {
        try RetentionText.policy(of: TenantLimits()) { $0 == "retention_rules" ? rules : nil }
    }

    @Test func `rules are written as they are read`() throws {
        let first = try TenantOverridesTests.read(
            #"""
            overrides:
              a:
                retention_rules:
                  - {selector: '{ env = "prod", "größe"=~"a\nb\x00" }', period: 0}
                  - period: 2w
                    selector: |
                      up{
                        pod!=""
                      }
            """#
        )
        let policy = try #require(first.limits["a"]?.retentionPolicy)
        #expect(policy.rules.map(\.period) == [0, 14 * 86_400_000])
        #expect(policy.rules.last?.selector == #"up{pod!=""}"#)
        #expect(policy.text.utf8.count { $0 < 32 } == 2)
        #expect(try TenantOverridesTests.read(first.yaml()).limits == first.limits)
    }

    @Test(arguments: [
        ("{selector: up, period: 14d}", "expected a list"),
        ("[{selector: up}]", "entry 1 needs a selector and a period"),
        ("[{selector: up, period: }]", "period of entry 1 is not a duration"),
        ("[{selector: up, period: 14}]", "period of entry 1 is not a duration"),
        ("[{selector: up, period: -1d}]", "period of entry 1 is not a duration"),
        ("[{selector: up, period: 6m}]", "m stands for minutes"),
        ("[{selector: up, period: 101y}]", "is not from 24h to 100y"),
        ("[{selector: up, period: 2d, priority: 1}]", "the order of the list decides"),
        ("[{selector: up, days: 2}]", #"unknown name "days""#),
        (#"[{selector: {a="b"}, period: 2d}]"#, "put it in single quotes"),
        ("[{selector: '', period: 2d}]", "selector of entry 1 is invalid"),
        ("[{selector: 'rate(up[5m])', period: 2d}]", "selector of entry 1 is invalid"),
        (#"[{selector: '{a=~"("}', period: 2d}]"#, "selector of entry 1 is invalid"),
        ("[{selector: '{}', period: 2d}]", "add a matcher that needs a value"),
        (#"[{selector: '{env!="prod"}', period: 2d}]"#, "add a matcher that needs a value"),
        (#"[{selector: '{pod=~"a|"}', period: 2d}]"#, "add a matcher that needs a value"),
        (#"[{selector: '{__name__=~".+",pod=~".*"}', period: 2d}]"#, "set retention instead"),
        (
            #"[{selector: up, period: 2d}, {selector: 'up{env="prod"}', period: 1y}]"#,
            "entry 2 never applies: entry 1 matches all of its series"
        ),
        (
            "[{selector: \(String(repeating: "a", count: 4097)), period: 2d}]",
            "more than 4096 bytes"
        ),
        (
            "[" + (0...32).map { "{selector: m\($0), period: 2d}," }.joined() + "]",
            "more than 32 entries"
        ),
    ])
    func `a mistake is refused with its cause`(rules: String, cause: String) {
        let refusal = #expect(throws: RetentionText.Refusal.self) { try Self.policy(rules) }
        #expect(refusal?.reason.contains(cause) == true, "\(refusal?.reason ?? "")")
    }

    @Test func `the hard limit of the retention applies to the periods of rules`() throws {
        var overrides = try TenantOverridesTests.read(
            "hard_limits: {retention: 90d}\napi_allowed_limits: [retention_rules]"
        )
        func json(_ period: String) -> String {
            #"{"retention_rules":[{"period":"\#(period)","selector":"up"}]}"#
        }
        func edit(_ period: String) throws -> String {
            try overrides.document(
                of: "a",
                after: .merge(json: json(period)),
                of: OverridesDocument()
            ).json
        }
        #expect(try edit("90d") == json("90d"))
        for period in ["91d", "0"] {
            let refusal = #expect(throws: OverridesRefusal.self) { try edit(period) }
            #expect(refusal?.description.contains("exceeds hard limit") == true)
        }
        #expect(overrides.setStored(json("1y"), version: 1, of: "a").isEmpty)
        #expect(overrides.limits["a"]?.retentionRules.map(\.period) == [90 * 86_400_000])
    }

    @Test func `the example for a mesh keeps all that its rules record`() throws {
        let page = try String(contentsOf: Checkout.file("docs/guides/mesh.md"), encoding: .utf8)
        let line = try #require(page.split(separator: "\n").first { $0.contains("- {selector:") })
        let rule = try #require(try Self.policy(String(line)).rules.first)
        #expect(rule.matchers.allMatch(["__name__": "istio_requests_total", "pod": "a"]))
        let rules = try String(contentsOf: Checkout.file("deploy/rules/istio.yml"), encoding: .utf8)
        let names = rules.matches(of: /record: (\S+)/).map { String($0.1) }
        #expect(names.count > 3)
        #expect(names.allSatisfy { !rule.matchers.allMatch(["__name__": $0, "pod": "a"]) })
    }
}
