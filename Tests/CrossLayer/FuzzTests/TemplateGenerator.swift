import TestSupport

/// Writes random templates that can be parsed, with extreme operands and with loops that feed on their own results.
struct TemplateGenerator {
    private static let numbers = [
        "0", "1", "-1", "2", "40", "99", "10001", "100000", "1114112", "55296",
        "9223372036854775807",
        "-9223372036854775808", "0.0", "-0.0", "1e308", "-1e308", "5e-324", "9223372036.8",
        "-9223372036.8",
        "1e19", "0x1p-2", "2i", "'a'", "$value", "now",
    ]
    private static let texts = [
        "``", "`a`", "`job`", "`arg0`", "`caf\u{E9}`", "`cafe\u{301}`", "`NaN`", "`-Inf`",
        "`1e999`", "`292y`",
        "`-99999999999w`", "`[::1]:80`", "`[:`", "`a.b:`", "`(a*)*b|`", "`(?P<n>.)`",
        "`$1${n}$0$$`", #"`\Q`"#,
        "`.{1000}`", "`2006-01-02T15:04:05.000 Monday January`", #""\xff\u0000\U0010ffff""#,
        "`floats`",
        "`histograms`", "`none`", "$externalURL", "$b",
    ]
    private static let others = [
        ".", "$", "$a", "$a", "$b", "$labels", "$externalLabels", "true", "nil", "(query `floats`)",
        "(query `histograms` | first | value)", "(query `floats` | first)",
    ]
    private static let fields = [
        "Labels", "Value", "arg0", "arg1", "job", "Count", "Sum", "Year", "Month", "Weekday",
        "YearDay",
        "UnixMilli", "UTC", "String", "Hours", "Milliseconds",
    ]

    /// Functions and methods with the kinds of their arguments: numbers, texts, formats, durations or any values.
    private static let calls: [(name: String, kinds: String)] =
        [
            "humanize", "humanize1024", "humanizeDuration", "humanizePercentage",
            "humanizeTimestamp", "toTime",
            "toDuration",
        ].map { ($0, "n") }
        + [
            "graphLink", "tableLink", "parseDuration", "query", "safeHtml", "stripDomain",
            "stripPort", "title",
            "toLower", "toUpper", "urlQueryEscape", "(toTime -9223372036.8).Format",
        ].map { ($0, "t") }
        + ["first", "value", "strvalue", "len", "not", "html", "js", "urlquery"].map { ($0, "v") }
        + [
            "args", "print", "println", "and", "or", "eq", "ne", "lt", "le", "gt", "ge", "index",
            "call",
        ]
        .map { ($0, "vv") }
        + [
            ("printf", "fv"), ("printf", "fn"), ("printf", "ft"), ("printf", "fnnv"),
            ("slice", "tnn"),
            ("index", "tn"), ("label", "tv"), ("sortByLabel", "tv"), ("match", "tt"),
            ("reReplaceAll", "ttt"),
            ("(toTime 9223372036.8).Add", "d"),
        ]

    private var random: SeededGenerator

    init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    mutating func template() -> String {
        let start = "{{ $a := args 1 }}{{ $b := `ab` }}"
        let variables =
            "{{ $labels := . }}{{ $externalLabels := . }}{{ $externalURL := `` }}{{ $value := 1 }}"
        return "{{ define `t` }}\(start)\(variables)\(node(depth: 1)){{ end }}"
            + start + node(depth: 2) + node(depth: 1) + pick(["", "{{ $a }}", "{{ $b }}"])
    }

    private mutating func node(depth: Int) -> String {
        switch Int.random(in: 0..<(depth > 0 ? 10 : 5), using: &random) {
        case 0, 1, 2: "{{ \(command(depth: 1)) }}"
        case 3: "{{ \(pick(["$a", "$b"])) = \(command(depth: 1)) }}"
        case 4:
            pick([
                "{{ $a = args $a $a }}", "{{ $a = args $a }}", "{{ $b = print $b $b }}",
                "{{ $b = js $b | printf `%q` }}",
                "{{ template `t` $a }}", " {{- /* */ -}} x",
            ])
        case 5, 6:
            "{{ range \(pick(["3", "40", "1000", "$a", "$labels", "query `floats`"])) }}\(node(depth: depth - 1))"
                + pick(["", "", "{{ break }}", "{{ continue }}"]) + "{{ end }}"
        case 7: "{{ range $k, $a := \(operand("v", depth: 1)) }}\(node(depth: depth - 1)){{ end }}"
        default:
            "{{ \(pick(["if", "with"])) \(command(depth: 0)) }}\(node(depth: depth - 1)){{ else }}"
                + "\(node(depth: depth - 1)){{ end }}"
        }
    }

    private mutating func command(depth: Int) -> String {
        let call = pick(Self.calls)
        let text = call.kinds.reduce(call.name) { $0 + " " + operand($1, depth: depth) }
        switch Int.random(in: 0..<12, using: &random) {
        case 0: return "(\(text)).\(pick(Self.fields))"
        case 1: return "(toTime \(pick(Self.numbers))).\(pick(Self.fields))"
        case 2: return "\(text) | \(pick(Self.calls).name)"
        default: return text
        }
    }

    private mutating func operand(_ kind: Character, depth: Int) -> String {
        if depth > 0, Int.random(in: 0..<6, using: &random) == 0 {
            return "(\(command(depth: depth - 1)))"
        }
        return switch kind {
        case "n": pick(Self.numbers)
        case "t": pick(Self.texts)
        case "f": "`\(directive())\(pick(["", "", " %v", "%"]))`"
        case "d": "(toDuration \(pick(Self.numbers)))"
        default: pick(pick([Self.numbers, Self.texts, Self.others, Self.others]))
        }
    }

    private mutating func directive() -> String {
        let sizes = ["", "", "0", "1", "9", "*", "[1]*", "10000", "99999999999999999999"]
        return "%" + pick(["", "", "-", "+", "#", " ", "0", "+#0"]) + pick(sizes)
            + pick(["", "." + pick(sizes)])
            + pick(["", "", "", "[1]", "[0]", "[9223372036854775807]", "["])
            + String(pick(Array("vvsdqxXobcUeEfFgGtT%!\u{E9}")))
    }

    private mutating func pick<Element>(_ elements: [Element]) -> Element {
        elements[Int.random(in: elements.indices, using: &random)]
    }
}
