import Testing

@testable import QueryClient

/// Results for people and for other programs, and errors.
@Suite struct AnswerLayoutTests {
    private func body(_ type: String, _ result: String) -> String {
        #"{"status":"success","data":{"resultType":"\#(type)","result":\#(result)}}"#
    }

    private func output(_ layout: Query.Layout, _ body: String) -> QueryOutput {
        var query = Query("up")
        query.layout = layout
        return TerminalAnswer.output(status: 200, body: Array(body.utf8), to: query)
    }

    @Test func `shared labels stand once, and values before the others`() {
        let result = """
            [{"metric":{"__name__":"up","job":"a","pod":"x"},"value":[1,"0.333333333"]},
             {"metric":{"__name__":"up","job":"a"},"value":[1,"1798256675.2"]}]
            """
        #expect(
            output(.pretty, body("vector", result)).standardOutput == """
                All 2 series: up{job="a"}

                VALUE       SERIES
                0.33333     {pod="x"}
                1798256675  {}

                """
        )
    }

    @Test func `a range is a graph with its gaps, and has times for people`() {
        let result = """
            [{"metric":{"a":"1"},"values":[[0,"0"],[60,"4"],[120,"8"],[180,"2"]]},
             {"metric":{"a":"2"},"values":[[0,"5"],[120,"NaN"],[180,"5"]]}]
            """
        #expect(
            output(.pretty, body("matrix", result)).standardOutput == """
                GRAPH  MIN  MAX  LAST  SERIES
                ▁▅█▃   0    8    2     {a="1"}
                ▁  ▁   5    5    5     {a="2"}

                From 1970-01-01T00:00:00Z to 1970-01-01T00:03:00Z, each graph from its MIN to its MAX.

                """
        )
    }

    @Test(arguments: [Query.Layout.table, .pretty, .csv])
    func `extreme times and values are printed too`(layout: Query.Layout) {
        let result = #"[{"metric":{},"values":[[-1e308,"-1.7e308"],[0,"+Inf"],[1e308,"1.7e308"]]}]"#
        #expect(output(layout, body("matrix", result)).standardOutput.contains("1e+308"))
    }

    @Test func `only people are told that there are no series`() {
        let layouts: [Query.Layout] = [.pretty, .table, .csv, .json]
        let outputs = layouts.map { output($0, body("vector", "[]")) }
        #expect(outputs.map(\.lacksSeries) == [true, false, false, false])
        #expect(
            outputs.map(\.standardOutput) == [
                "", "SERIES  VALUE\n", "time,value\n", body("vector", "[]") + "\n",
            ]
        )
    }

    @Test func `a line of CSV has one sample, and no label is a formula`() {
        let result = """
            [{"metric":{"b":"=1+1"},"values":[[1.001,"-1"],[2,"0.123456789"]]},
             {"metric":{"a":"x,\\"y\\"","b":"-5"},"values":[[2,"3"]]}]
            """
        #expect(
            output(.csv, body("matrix", result)).standardOutput == #"""
                time,value,a,b
                1970-01-01T00:00:01.001Z,-1,,'=1+1
                1970-01-01T00:00:02Z,0.123456789,,'=1+1
                1970-01-01T00:00:02Z,3,"x,""y""",-5

                """#
        )
    }

    @Test(arguments: [
        ("sum(\n\t{a=\"é\" b})", "2:10: x", "  \t{a=\"é\" b})\n  \t       ^\n"),
        ("up", "3:1: x", ""), ("up", "0:0: x", ""), ("up", "1:99: x", "  up\n    ^\n"),
        ("up", "timeout", ""),
    ])
    func `the mark is below the character of a mistake`(
        query: String,
        message: String,
        text: String
    ) {
        #expect(RefusalText.mark(in: query, for: message) == text)
    }
}
