import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Ruling

/// Tests templates that would crash the process, occupy a core or allocate gigabytes if there were no limits.
@Suite(.timeLimit(.minutes(5))) struct TemplateLimitTests {
    /// Leaves a text of 1 MB in `$x`.
    static let large =
        #"{{ $x := printf "%10000s" "" }}"#
        + String(repeating: "{{ $x = print $x $x $x $x $x $x $x $x $x $x }}", count: 2)

    private static let tooLong = "the text is longer than 1048576 bytes"
    private static let tooManySteps = "the template needs more than 100000 steps"
    private static let tooManyBytes = "the template processes more than 16777216 bytes"

    private static func repeated(_ text: String, _ count: Int) -> String {
        String(repeating: text, count: count)
    }

    /// A context with two label names that look alike but differ in bytes, and a query `many` with 1000 series.
    private static let context = {
        var context = TemplateContext(
            labels: ["caf\u{E9}": "1", "cafe\u{301}": "2", "job": "a", "just": "b"],
            value: .float(1),
            time: 0
        )
        let elements = (0..<1000).map {
            TemplateContext.Element(labels: ["pod": "pod-\($0)"], value: .float(1))
        }
        context.answers["many"] = .elements(TemplateContext.Elements(elements))
        return context
    }()

    private static let cases: [(name: String, template: String, reason: String)] = [
        (
            "deep values", "{{ $a := args 1 }}{{ range 20000 }}{{ $a = args $a }}{{ end }}{{ $a }}",
            "more than 100 levels of arguments"
        ),
        (
            "shared values",
            "{{ $a := args 1 }}{{ range 40 }}{{ $a = args $a $a }}{{ end }}{{ $a }}",
            tooLong
        ),
        (
            "shared values in a format",
            "{{ $a := args 1 }}{{ range 90 }}{{ $a = args $a $a }}{{ end }}{{ printf `%d` $a }}",
            tooLong
        ),
        (
            "shared values without a verb",
            "{{ $a := args 1 }}{{ range 90 }}{{ $a = args $a $a }}{{ end }}{{ printf `` $a }}",
            tooLong
        ),
        (
            "loops that end at once",
            "{{ range 100000 }}{{ range 100000 }}{{ break }}{{ end }}{{ end }}",
            tooManySteps
        ),
        ("many operands", large + "{{ print" + repeated(" $x", 4000) + " }}", tooLong),
        (
            "a repeated operand", large + "{{ printf `" + repeated("%[1]s", 4000) + "` $x }}",
            tooLong
        ),
        ("widths", "{{ printf `" + repeated("%10000[1]s", 4000) + "` $labels }}", tooLong),
        (
            "comparisons", large + "{{ range 9999 }}{{ if eq $x $x }}{{ end }}{{ end }}",
            tooManyBytes
        ),
        ("slices", large + "{{ range 9999 }}{{ slice $x 0 0 }}{{ end }}", tooManyBytes),
        ("layouts", large + "{{ (toTime 0).Format $x }}", tooLong),
        (
            "sorting", "{{ range 9999 }}{{ $s := query `many` | sortByLabel `pod` }}{{ end }}",
            tooManyBytes
        ),
        (
            "a long pipeline", "{{ range 999 }}{{ $n := 1" + repeated("|not", 999) + "}}{{ end }}",
            tooManySteps
        ),
        (
            "many variables",
            repeated("{{ $v := 1 }}", 5000) + repeated("{{ $n := $labels }}", 5000),
            tooManyBytes
        ),
        (
            "recursion inside of actions",
            "{{ define `a` }}" + repeated("{{ if 1 }}", 95) + "{{ template `a` }}"
                + repeated("{{ end }}", 96) + "{{ template `a` }}",
            "more than 300 nested actions and parentheses"
        ),
        ("a large program", large + "{{ match `(a|b)*a[ab]{999}c` $x }}", tooManyBytes),
        ("many programs", "{{ range 9999 }}{{ $m := match `a{999}` `` }}{{ end }}", tooManyBytes),
        ("a long expression", large + "{{ match $x `` }}", "longer than 8192 bytes"),
        ("many groups", "{{ match `" + repeated("(a?)", 300) + "` `` }}", "more than 256 groups"),
        ("searches that read on", large + "{{ reReplaceAll ` *b| ` `` $x }}", tooManyBytes),
        (
            "replacements that multiply",
            "{{ reReplaceAll `` (printf `%8000s` ``) (printf `%2000s` ``) }}", tooLong
        ),
    ]

    @Test(arguments: cases.map(\.name))
    func `a template fails at a limit`(name: String) throws {
        let one = try #require(Self.cases.first { $0.name == name })
        guard case .failed(let message) = try Template(one.template).expand(Self.context) else {
            Issue.record("\(name) does not fail")
            return
        }
        #expect(message.contains(one.reason), "\(message)")
    }

    @Test(arguments: [
        ("{{ len $labels }} {{ $labels.caf\u{E9} }} {{ index $labels `cafe\u{301}` }}", "4 1 2"),
        ("{{ range $labels }}{{ . }}{{ end }}", "21ab"),
        ("{{ eq `caf\u{E9}` `cafe\u{301}` }}", "false"),
        ("{{ $\u{E9} := 1 }}{{ $e\u{301} := 2 }}{{ $\u{E9} }}", "1"),
        (
            "{{ define `\u{E9}` }}1{{ end }}{{ define `e\u{301}` }}2{{ end }}{{ template `\u{E9}` }}",
            "1"
        ),
        ("{{ printf `%.1s` $labels }}", "map[c:2 c:1 j:a j:b]"),
        ("{{ html `<\u{338}` }} {{ printf `%d\u{301}` 1 }}", "&lt;\u{338} 1\u{301}"),
        ("{{ `a\r\nb` }}", "a\nb"),
    ])
    func `texts are bytes`(template: String, text: String) throws {
        guard case .text(let result) = try Template(template).expand(Self.context) else {
            Issue.record("\(template) fails")
            return
        }
        #expect(ByteString(result) == ByteString(text))
    }

    @Test func `a loop over a large result stays within the limits`() throws {
        let text =
            "{{ range query `many` | sortByLabel `pod` }}{{ .Labels.pod }} {{ .Value }},{{ end }}"
        guard case .text(let result) = try Template(text).expand(Self.context) else {
            Issue.record("it fails")
            return
        }
        #expect(result.hasPrefix("pod-0 1,pod-1 1,pod-10 1,") && result.hasSuffix("pod-999 1,"))
    }

    /// For these texts, finding character boundaries or comparing them as `String` values takes quadratic time.
    @Test(arguments: ["\u{301}\u{316}", "\u{1F1E9}"])
    func `functions end for texts that are hard to split into characters`(part: String) throws {
        let text = "`a" + Self.repeated(part, Effort.quick(3000, thorough: 30_000)) + "`"
        let calls = [
            "stripPort", "stripDomain", "html", "humanize", "parseDuration", "printf",
            "printf `%#q`",
            "printf `%09s`", "(toTime 0).Format", "index $labels", "eq `a`",
        ]
        for call in calls {
            let outcome = try Template("{{ \(call) \(text) }}").expand(Self.context)
            if case .failed(let message) = outcome {
                #expect(message.utf8.count < 2 * Template.maximumMessageSize, "\(call)")
            }
        }
    }

    @Test func `templates that are too large to parse are refused`() {
        for text in [
            Self.repeated("{{1}}", 70_000), "{{ $" + Self.repeated("a", 5000) + " := 1 }}",
        ] {
            #expect(throws: TemplateError.self) { try Template(text) }
        }
    }

    @Test func `the earliest and the latest time can be shown`() {
        #expect(TimeLayout.standardText(.min).hasSuffix(".192 +0000 UTC"))
        #expect(TimeLayout.standardText(.max).hasSuffix(".807 +0000 UTC"))
    }

    @Test func `an expansion ends when its check throws`() throws {
        var checks = 0
        let budget = TemplateBudget {
            checks += 1
            if checks == 3 { throw CancellationError() }
        }
        let template = try Template("{{ range 9999 }}{{ end }}")
        #expect(throws: CancellationError.self) {
            try template.expand(Self.context, within: budget)
        }
        #expect(budget.steps < 1000)
    }
}
