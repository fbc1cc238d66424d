import ClusterInterface
import MetricsModel
import Testing

@testable import ConfigurationText
@testable import Limits

/// Limits whose values have parts.
@Suite struct StructuredLimitTests {
    private static func labelSets(_ yaml: String) throws -> LabelSetLimits {
        let file = "overrides:\n  a:\n    limits_per_label_set:\n\(yaml)\n"
        let found = try TenantOverridesTests.read(file).limits["a"]?.labelSetLimits
        return try #require(found)
    }

    @Test func `limits by label set are read in the form of Cortex`() throws {
        let limits = try Self.labelSets(
            """
                  - label_set: {zone: "1", cluster: eu}
                    limits:
                      max_series: 1000
                  - {label_set: {}, limits: {max_series: 5}}
                  - limits: {max_series: 7}
                    label_set: {"größe:\\n": 'a"b\\'}
            """
        )
        #expect(limits.maxSeries == [1000, 5, 7])
        #expect(
            limits.sets == [["cluster": "eu", "zone": "1"], [:], ["größe:\n": #"a"b\"#]]
        )
    }

    @Test func `limits are written as they are read`() throws {
        let strange = "\"\\ \u{7f}\u{2028}\n\t'#: é🙂"
        let text =
            "[{label_set: {\(StructuredValue.quoted(strange)): \(StructuredValue.quoted(strange))}, "
            + "limits: {max_series: 3}}]"
        let first = try TenantOverridesTests.read("overrides: {a: {limitsPerLabelSet: \(text)}}")
        #expect(first.limits["a"]?.labelSetLimits.sets == [[strange: strange]])
        let second = try TenantOverridesTests.read(first.yaml())
        #expect(second.limits == first.limits)
        let shown = first.values(of: "a", onlyOverrides: true)
        guard case .json(let json)? = shown.first?.value else {
            Issue.record("\(shown)")
            return
        }
        #expect(
            json.hasPrefix(#"[{"label_set":{"#) && json.hasSuffix(#""limits":{"max_series":3}}]"#)
        )
    }

    @Test(arguments: [
        ("- {label_set: {a: b}}", "entry 1 needs limits"),
        ("- {label_set: {a: b}, limits: {max_series: 0}}", "entry 1 needs limits"),
        ("- {label_set: {a: b}, limits: {max_series: many}}", "entry 1 needs limits"),
        ("- {label_set: {a: b}, limits: {max_chunks: 1}}", "max_chunks"),
        ("- {label_set: {a: ''}, limits: {max_series: 1}}", "empty name or value"),
        ("- {label_set: [a], limits: {max_series: 1}}", "label_set of entry 1 is not a mapping"),
        ("- {label_set: {a: [b]}, limits: {max_series: 1}}", "is not a single value"),
        ("- {labels: {a: b}, limits: {max_series: 1}}", "unknown name \"labels\""),
        (
            "- {label_set: {a: b}, limits: {max_series: 1}}\n"
                + "    - {label_set: {a: b}, limits: {max_series: 2}}",
            "entry 2 has the same labels as an earlier one"
        ),
        ("- 7", "entry 1 is not a mapping"), ("  a: b", "expected a list"),
        ("- " + String(repeating: "- ", count: 9) + "a", "a YAML list of"),
        ("  '[{'", "it is not YAML"),
    ])
    func `a mistake is named`(yaml: String, part: String) throws {
        let file = "overrides:\n  a:\n    limitsPerLabelSet:\n    \(yaml)\n"
        let error = #expect(throws: ConfigurationError.self) { try TenantOverridesTests.read(file) }
        let message = error?.description ?? ""
        #expect(message.contains("overrides.a.limitsPerLabelSet"), "\(message)")
        #expect(message.contains(part), "\(message)")
    }

    @Test func `rules for queries are read in the form of Cortex`() throws {
        let text = #"""
            overrides:
              a:
                query_rejection:
                  enabled: true
                  query_attributes:
                    - {api_type: query_range, regex: 'a"b|\d+', time_range_limit: {min: 30d}}
                    - user_agent_regex: ^Grafana
                      dashboard_uid: x
                      panel_id: 7
                      time_window: {start: 0s, end: 1h}
                      query_step_limit: {min: 10s, max: 1m30s}
                      action: slow
            """#
        let overrides = try TenantOverridesTests.read(text)
        let rejection = try #require(overrides.limits["a"]?.queryRejection)
        #expect(rejection.isEnabled && rejection.rules.map(\.action) == [.reject, .slow])
        #expect(rejection.rules[0].kind == .range)
        #expect(rejection.rules[0].text?.pattern == #"a"b|\d+"#)
        #expect(rejection.rules[0].length == .init(first: 30 * 86_400_000))
        #expect(rejection.rules[1].userAgent?.pattern == "^Grafana")
        #expect(rejection.rules[1].panel == "7")
        #expect(rejection.rules[1].ages == .init(second: 3_600_000))
        #expect(rejection.rules[1].step == .init(first: 10_000, second: 90_000))
        // Printing the overrides as YAML and parsing that text must give the same limits.
        #expect(try TenantOverridesTests.read(overrides.yaml()).limits == overrides.limits)
    }

    @Test(arguments: [
        ("[]", "is not a mapping"), ("{enabled: maybe}", "enabled is not true or false"),
        ("{query_attributes: {}}", "is not a list"), ("{rules: []}", "unknown name \"rules\""),
        ("{query_attributes: [{}]}", "entry 1 has no condition"),
        ("{query_attributes: [{regex: '('}]}", "regex of entry 1 is invalid"),
        ("{query_attributes: [{api_type: push}]}", "is not one of query, query_range"),
        ("{query_attributes: [{time_window: {start: long}}]}", "start, which is not a duration"),
        ("{query_attributes: [{time_window: {min: 1h}}]}", "unknown name \"min\""),
        ("{query_attributes: [{dashboard: x}]}", "unknown name \"dashboard\""),
    ])
    func `a mistake in rules for queries is named`(value: String, part: String) throws {
        let error = #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read("overrides: {a: {query_rejection: \(value)}}")
        }
        let message = error?.description ?? ""
        #expect(message.contains(part), "\(message)")
    }

    @Test func `relabelling rules and labels are read in the form of Prometheus`() throws {
        let text = #"""
            overrides:
              a:
                metric_relabel_configs:
                  - source_labels: [__name__, "é,;"]
                    separator: ""
                    regex: '(a|b)\d+"'
                    target_label: x
                    replacement: ""
                  - {action: HashMod, modulus: 18446744073709551615, target_label: y}
                  - {action: keep, source_labels: [z], regex: ""}
                drop_labels: [replica, "a,b"]
            """#
        let overrides = try TenantOverridesTests.read(text)
        let limits = try #require(overrides.limits["a"])
        #expect(limits.dropLabels == ["replica", "a,b"])
        let rules = limits.metricRelabelConfigs
        #expect(rules.map(\.action) == [.replace, .hashmod, .keep])
        #expect(rules[0].sourceLabels == ["__name__", "é,;"])
        #expect(rules[0].separator.isEmpty && rules[0].replacement.isEmpty)
        #expect(rules[0].regex == #"(a|b)\d+""#)
        #expect(rules[1].modulus == .max)
        #expect(rules[1].regex == "(.*)" && rules[1].separator == ";")
        #expect(rules[2].regex.isEmpty)
        // Printing the overrides as YAML and parsing that text must give the same limits.
        #expect(try TenantOverridesTests.read(overrides.yaml()).limits == overrides.limits)
    }

    @Test(arguments: [
        ("metricRelabelConfigs: [{regex: '('}]", "rule 1: replace needs a target_label"),
        ("metricRelabelConfigs: [{action: drop, regex: '('}]", "rule 1: regex \"(\" is invalid"),
        (
            "metricRelabelConfigs: [{action: drop}, {action: remove}]",
            "action of rule 2 is not one of"
        ),
        (
            "metricRelabelConfigs: [{action: drop, sourceLabels: [a]}]",
            "unknown name \"sourceLabels\""
        ),
        (
            "metricRelabelConfigs: [{action: drop, source_labels: a}]",
            "is not a list of label names"
        ),
        (
            "metricRelabelConfigs: [{action: hashmod, target_label: a, modulus: -1}]",
            "is not a whole number"
        ),
        ("metricRelabelConfigs: {action: drop}", "expected a list"),
        ("dropLabels: [a, '']", "has an empty name"),
        ("dropLabels: [[a]]", "is not a single value"),
        ("dropLabels: a", "expected a list"),
    ])
    func `a rule with a mistake is named`(limit: String, part: String) throws {
        let error = #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read("overrides:\n  a:\n    \(limit)\n")
        }
        let message = error?.description ?? ""
        #expect(message.contains("line 3"), "\(message)")
        #expect(message.contains(part), "\(message)")
    }

    @Test func `nesting and size are bounded`() throws {
        let deep = String(repeating: "[", count: 50) + String(repeating: "]", count: 50)
        #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read("overrides: {a: {limitsPerLabelSet: \(deep)}}")
        }
        let entries = (0..<101).map { "{label_set: {a: \"\($0)\"}, limits: {max_series: 1}}" }
        #expect(throws: ConfigurationError.self) {
            try TenantOverridesTests.read(
                "overrides: {a: {limitsPerLabelSet: [\(entries.joined(separator: ","))]}}"
            )
        }
    }
}
