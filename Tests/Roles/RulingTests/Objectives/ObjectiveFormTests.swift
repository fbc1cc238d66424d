import MetricsModel
import Ruling
import TestSupport
import Testing
import Traffic

@Suite struct ObjectiveFormTests {
    private static let (sloth, pyrra) = (
        ObjectiveEvaluationTests.sloth, ObjectiveEvaluationTests.pyrra
    )

    @Test(arguments: [
        ("workload: a/b, target: 0.999", "target must be a percentage"),
        ("workload: a/b, target: 100", "below 100"),
        ("workload: a/b, target: 99, period: 1M", "unless it is month"),
        ("workload: a/b, target: 99, time_zone: Mars/Base", "time_zone must be"),
        ("workload: a/b, target: 99, latency: 250", "with its unit"),
        ("workload: a/b, target: 99, window: 4w", "no field \"window\""),
        ("total: a, bad: 'sum(rate(b[{{.window}}]))', target: 99", "both be selectors"),
        ("workload: b, target: 99, period: 1m", "m means minutes"),
        ("total: a, target: 99", "total with good or bad"),
        ("total: 'rate(a[5m])', bad: b, target: 99", "total: it must be a selector"),
        ("histogram: a, at_most: 1s, target: 99", "at_most: it must be a number"),
        (#"total: 'a{b=~`\pL{50}`}', bad: b, target: 99"#, "512 KiB at most"),
        (#"error_ratio: 'rate(a{b=~`\pL{50}`}[{{.window}}])', target: 99"#, "512 KiB at most"),
        (#"histogram: 'a{b=~`\pL{50}`}', at_most: 1, target: 99"#, "512 KiB at most"),
        ("total: \(String(repeating: "a", count: 17_000)), bad: b, target: 99", "16 KiB at most"),
        ("workload: b, target: 99, alerts: [{alert: A}]", "either expr"),
    ])
    func `a mistake is named with its place`(fields: String, message: String) {
        let error = #expect(throws: RuleFileError.self) {
            try RuleFile(yaml: "objectives:\n- {name: o, \(fields)}")
        }
        #expect(
            error?.problems.map { $0.line == 2 && $0.reason.contains(message) } == [true],
            "\(error?.description ?? "")"
        )
    }

    @Test(arguments: [
        ("{apiVersion: openslo/v1, kind: SLO}", "OpenSLO"),
        ("{apiVersion: sloth.slok.dev/v1, kind: AlertWindows}", "AlertWindows"),
        (sloth + "\nslo_plugins: {chain: [{id: mine}]}", "\"mine\""),
        (
            "{kind: PrometheusServiceLevel, spec: {service: a, slos: [{name: b, sli: {plugin: {id: mine}}}]}}",
            "\"mine\""
        ),
    ])
    func `what is not supported is refused by name`(file: String, name: String) {
        let error = #expect(throws: RuleFileError.self) { try RuleFile(yaml: file) }
        #expect(
            error?.problems.contains {
                $0.reason.contains(name) && $0.reason.contains("not supported")
            } == true
        )
    }

    @Test func `the same events have the same recording in every form, and its name never changes`()
        throws
    {
        let files = [
            Self.sloth, "{name: o, target: 95 %, period: month, \(ObjectiveBench.counters)}",
            "{name: o, target: 99, workload: a/b, latency: 0.25s}",
        ]
        let ids = try files.map {
            try RuleFile(yaml: $0).groups[0].objective?.indicator.recording.id
        }
        #expect(ids == ["65687f76a2d28112", "65687f76a2d28112", "97412693f6a895b2"])
    }

    @Test func `a pulled file has the same objectives`() throws {
        let documents = try RuleFile(yaml: Self.sloth + "\n---\n" + Self.pyrra).parts.flatMap(
            \.documents
        )
        let pulled = try RuleFile(yaml: RuleGroupDocument.file(documents, namespace: nil))
        #expect(
            documents.count == 2 && pulled.parts[0].documents.map(\.yaml) == documents.map(\.yaml)
        )
    }

    @Test(arguments: [sloth, pyrra])
    func `a file with any value in any place is refused, or can be stored`(file: String) throws {
        var random = SeededGenerator(seed: 1)
        let values = [
            "", "~", "[]", "{}", "-1", "nan", "1e400", "290y", "1m", "'{{'", "[a]", "{a: b}",
            "\"\\n\"",
        ]
        let lines = file.split(separator: "\n")
        for _ in 0..<150 {
            var changed = lines
            let index = Int.random(in: lines.indices, using: &random)
            changed[index] =
                lines[index].prefix { $0 != ":" } + ": "
                + values[.random(in: values.indices, using: &random)]
            for document in (try? RuleFile(yaml: changed.joined(separator: "\n")))?.parts.flatMap(
                \.documents
            ) ?? [] {
                #expect(try RuleGroupDocument(yaml: document.yaml).yaml == document.yaml)
            }
        }
    }

    @Test func `the size of an objective includes its regular expressions`() throws {
        let sizes = try ["a", #"a{b=~`\pL{15}`}"#].map {
            try RuleGroupDocument(yaml: "{name: o, target: 99, total: '\($0)', bad: b}").group
                .memorySize
        }
        #expect(sizes[1] > sizes[0] + 300_000)
    }

    @Test func `no further objective of a file is built once its memory is refused`() {
        let objectives = (0..<5).map {
            "{name: o\($0), target: 99, workload: shop/cart}"
        }
        var charges = 0
        #expect(throws: RuleFileError.self) {
            try RuleGroupDocument.posted("objectives: [\(objectives.joined(separator: ", "))]") {
                _ in
                charges += 1
                return charges < 2
            }
        }
        #expect(charges == 2)
    }

    @Test(arguments: ["pod", "team"])
    func `a label that replaces one of the budgets gets a warning`(name: String) throws {
        let yaml = "{name: o, target: 99.9, total: a, bad: b, by: [pod], labels: {\(name): x}}"
        let warnings = try RuleGroupDocument.posted("objectives: [\(yaml)]") { _ in true }.warnings
        #expect(warnings.contains { $0.reason.contains("replaces the label") } == (name == "pod"))
    }

    @Test(arguments: [
        ("by: [severity]", true), ("by: [severity], alerts: []", false), ("by: [objective]", false),
        ("by: [a], alerts: [{alert: A, expr: up, labels: {a: '{{ $labels.a }}-x'}}]", false),
    ])
    func `an alert that replaces a label of the budgets gets a warning`(
        fields: String,
        warns: Bool
    ) throws {
        let yaml = "objectives: [{name: o, target: 99.9, total: a, bad: b, \(fields)}]"
        let warnings = try RuleGroupDocument.posted(yaml) { _ in true }.warnings
        #expect(warnings.contains { $0.reason.contains("an alert replaces the label") } == warns)
    }
}
