import MetricsModel
import PromQL
import Ruling
import Testing

@Suite struct TemplateTests {
    private func expand(
        _ text: String,
        value: Double = 95,
        answers: [ByteString: TemplateContext.Answer] = [:]
    ) throws -> Template.Outcome {
        var context = TemplateContext(
            labels: ["job": "node", "instance": "db-3.example.org:9100"],
            value: .float(value),
            externalLabels: ["cluster": "c1"],
            externalURL: "http://engram.example/base",
            time: 1_700_000_000_500
        )
        context.answers = answers
        return try Template(text).expand(context)
    }

    @Test(arguments: [
        ("{{ $labels.instance }} is {{ $value }}", "db-3.example.org:9100 is 95"),
        ("{{ .Labels.job | toUpper }} {{ $externalLabels.cluster }}", "NODE c1"),
        (#"{{ toUpper "ß ᾳ" }} {{ toLower "İ" }}"#, "ß ᾼ i"),
        (
            #"{{ printf "%.1f%%" $value }} {{ printf "%05d|%-4s|%q" 7 "a" "b" }}"#,
            #"95.0% 00007|a   |"b""#
        ),
        ("{{ \"\u{FFFD}\\t\u{FFFD}\" }}", "\u{FFFD}\t\u{FFFD}"),
        (#"{{ printf "%d" $value }}"#, "%!d(float64=95)"),
        (
            "{{ if gt $value 90.0 }}high{{ else if gt $value 50.0 }}middle{{ else }}low{{ end }}",
            "high"
        ),
        (
            "{{ range $k, $v := $labels }}{{ $k }}={{ $v }};{{ end }}",
            "instance=db-3.example.org:9100;job=node;"
        ),
        ("a {{- /* note */ -}} b{{ `}}` }}", "ab}}"),
        (
            "{{ $x := 1 }}{{ range 3 }}{{ $x = . }}{{ if eq . 1 }}{{ break }}{{ end }}{{ end }}{{ $x }}",
            "1"
        ),
        (#"{{ define "t" }}<{{ .arg1 }}>{{ end }}{{ template "t" (args 1 $value) }}"#, "<95>"),
        (
            #"{{ 1536.0 | humanize1024 }} {{ humanize 0.05 }} {{ humanizeDuration 3661 }}"#,
            "1.5ki 50m 1h 1m 1s"
        ),
        (
            #"{{ humanizePercentage 0.12345 }} {{ humanizeTimestamp 1.5 }}"#,
            "12.35% 1970-01-01 00:00:01.5 +0000 UTC"
        ),
        (
            #"{{ reReplaceAll "(\\w+):.*" "$1" $labels.instance }} {{ match "^no" $labels.job }}"#,
            "db-3.example.org true"
        ),
        ("{{ $labels.instance | stripPort | stripDomain | title }}", "Db-3"),
        (
            "{{ externalURL }}{{ pathPrefix }}{{ tableLink `a > 1` }}",
            "http://engram.example/base/base/graph?g0.expr=a+%3E+1&g0.tab=1"
        ),
        (
            #"{{ (toTime $value).Format "2006-01-02 15:04" }} {{ now }}"#,
            "1970-01-01 00:01 1.7000000005e+09"
        ),
    ])
    func `templates are filled in`(template: String, text: String) throws {
        #expect(try expand(template) == .text(text))
    }

    @Test(arguments: [
        "{{ $labels.job", "{{ if $value }}", "{{ end }}", "{{ nofunction 1 }}", "{{ $unknown }}",
        "{{ \"a }}", "{{}}", "{{ $value * 2 }}", "{{ ( 1 }}", "{{ break }}", "{{ $labels[0] }}",
        "{{ 1.5e }}", "{{/* a }}", "{{ define `a` }}", "{{ 'ab' }}", "{{ 1 | 2 }}",
        "{{ \"\\\u{FFFD}\" }}",
        String(repeating: "{{ if 1 }}", count: 5000), "{{ " + String(repeating: "(", count: 5000),
    ])
    func `templates that make no sense are refused`(template: String) {
        #expect(throws: TemplateError.self) { try Template(template) }
    }

    @Test(arguments: [
        ("{{ gt $value 90 }}", "incompatible types for comparison: float64 and int"),
        ("{{ toUpper $value }}", "wrong type for value; expected string; got float64"),
        ("{{ humanize 1 2 }}", "wrong number of args for humanize: want 1 got 2"),
        ("{{ template \"x\" }}", "template \"x\" not defined"),
        ("{{ .Foo }}", "can't evaluate field Foo"),
        ("{{ range 1000000 }}x{{ end }}", "more than 100000 steps"),
        ("{{ define `a` }}{{ template `a` }}{{ end }}{{ template `a` }}", "maximum template depth"),
        (
            "{{ $x := `0123456789` }}{{ range 99 }}{{ $x = print $x $x }}{{ end }}",
            "the text is longer than 1048576 bytes"
        ),
    ])
    func `failures are texts, and work has limits`(template: String, reason: String) throws {
        guard case .failed(let message) = try expand(template) else {
            Issue.record("\(template) does not fail")
            return
        }
        #expect(message.contains(reason), "\(message)")
    }

    @Test func `a template asks for the results of its queries`() throws {
        let text =
            #"{{ with printf "up{job=%q}" $labels.job | query }}{{ . | first | value }}{{ end }}"#
        let query: ByteString = #"up{job="node"}"#
        #expect(try expand(text) == .needs(query: query.string))
        let elements = TemplateContext.Elements([.init(labels: [:], value: .float(3))])
        #expect(try expand(text, answers: [query: .elements(elements)]) == .text("3"))
        #expect(try expand(text, answers: [query: .elements(.init([]))]) == .text(""))
        #expect(
            try expand(text, answers: [query: .failed("away")])
                == .failed("error calling query: away")
        )
    }
}
