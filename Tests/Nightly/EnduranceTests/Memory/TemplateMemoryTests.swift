import ProcessSupport
import Testing

extension EnduranceTests {
    /// The memory of a process whose alert templates grow without an end.
    @Suite(.timeLimit(.minutes(10))) struct TemplateMemoryTests {}
}

extension EnduranceTests.TemplateMemoryTests {
    private static let large =
        #"{{ $x := printf "%10000s" "" }}"#
        + String(repeating: "{{ $x = print $x $x $x $x $x $x $x $x $x $x }}", count: 2)

    @Test func `templates without an end give errors, in little memory`() throws {
        let engram = try EngramProcess.measured(RuleTenant.arguments)
        try RuleTenant.writeMany(to: engram)
        let templates = [
            "{{ $a := args 1 }}{{ range 20000 }}{{ $a = args $a }}{{ end }}{{ $a }}",
            "{{ $a := args 1 }}{{ range 40 }}{{ $a = args $a $a }}{{ end }}{{ $a }}",
            "{{ range 100000 }}{{ range 100000 }}{{ break }}{{ end }}{{ end }}",
            Self.large + "{{ print" + String(repeating: " $x", count: 4000) + " }}",
        ]
        try RuleTenant.put(
            "each",
            templates.enumerated().map { RuleTenant.alert("A\($0)", $1) },
            into: engram
        )
        try RuleTenant.put(
            "sum",
            [RuleTenant.alert("B", Self.large + "{{ $x }}", on: "m")],
            into: engram
        )
        try eventually(within: 120, "errors", every: 0.2) {
            let rules = try RuleTenant.rules(in: engram)
            return rules.ranges(of: "error expanding template").count == templates.count
                && rules.contains("labels and annotations are too large")
        }
        #expect(try engram.peakSize() < 400 << 20)
    }
}
