import MetricsModel
import Testing

@testable import QueryClient

@Suite struct TerminalAnswerTests {
    private func output(_ body: String) -> QueryOutput {
        var query = Query("up")
        query.explains = true
        return TerminalAnswer.output(status: 200, body: Array(body.utf8), to: query)
    }

    @Test func `notes and a plan are printed, or that there are none`() {
        let plain =
            #""resultType":"vector","result":[{"metric":{"__name__":"a.b","c":"\u001b"},"#
            + #""histogram":[1,{"count":"2","sum":"3","buckets":[[0,"1","2","2"]]}]}]"#
        let body = #"{"status":"success","data":{\#(plain)},"warnings":["w"],"infos":["i"]}"#
        let table =
            "SERIES" + String(repeating: " ", count: 15) + "VALUE\n"
            + #"{"a.b", c="\u001b"}  {count:2, sum:3}"# + "\n"
        let unexplained = output(body)
        #expect(unexplained.standardOutput == table)
        #expect(
            unexplained.standardError
                == "warning: w\ninfo: i\nwarning: the server does not explain queries\n"
        )
        let explained = body.replacing(#","warnings""#, with: #","x""#)
            .replacing(#"{"resultType"#, with: #"{"explain":"a\n  b","resultType"#)
        #expect(output(explained).standardOutput == "a\n  b\n\n" + table)
    }

    @Test func `a plan without a result is printed as its text`() {
        let body =
            #"{"status":"success","data":{"resultType":"explain","explain":{"plan":{}},"#
            + #""text":"sum(a)\n  a\n"}}"#
        #expect(output(body) == QueryOutput(standardOutput: "sum(a)\n  a\n"))
    }

    @Test(
        arguments: [
            ([:], "{}"), (["__name__": "a:b"], "a:b"),
            (["__name__": "up", "b": "1", "a": "2"], #"up{a="2", b="1"}"#),
            (["1": "x"], #"{"1"="x"}"#), (["__name__": "é"], #"{"é"}"#),
        ] as [(Labels, String)]
    )
    func `series are named as in queries`(metric: Labels, text: String) {
        #expect(TerminalAnswer.labels(metric) == text)
    }
}
