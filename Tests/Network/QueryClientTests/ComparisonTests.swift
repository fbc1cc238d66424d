import Testing

@testable import QueryClient

/// What counts as a difference between two servers, and which queries they are asked.
@Suite struct ComparisonTests {
    private static func answer(_ type: String, _ result: String) -> String {
        #"{"status":"success","data":{"resultType":"\#(type)","result":[\#(result)]}}"#
    }

    private static func vector(_ elements: (labels: String, value: String)...) -> String {
        answer(
            "vector",
            elements.map { #"{"metric":{\#($0.labels)},"value":[5,"\#($0.value)"]}"# }
                .joined(separator: ",")
        )
    }

    private static func histogram(_ count: String) -> String {
        answer(
            "vector",
            #"{"metric":{},"histogram":[5,{"count":"3","sum":"4","buckets":[[0,"1","2","\#(count)"]]}]}"#
        )
    }

    private static let failure = #"{"status":"error","errorType":"bad_data","error":"what?"}"#

    @Test(
        arguments: [
            (vector((#""a":"1""#, "3")), vector((#""a":"1""#, "3.000000001")), []),
            (
                vector((#""a":"1""#, "3")), vector((#""a":"1""#, "3.1")),
                [#"{a="1"}: at 5: 3 in A, 3.1 in B"#]
            ),
            // The order does not matter.
            (
                vector((#""a":"1""#, "1"), (#""a":"2""#, "NaN")),
                vector((#""a":"2""#, "NaN"), (#""a":"1""#, "1")), []
            ),
            (
                vector((#""a":"1""#, "1"), (#""a":"2""#, "2")), vector((#""a":"3""#, "1")),
                [#"{a="1"}: only in A"#, #"{a="2"}: only in A"#, #"{a="3"}: only in B"#]
            ),
            (vector(("", "+Inf")), vector(("", "-Inf")), ["{}: at 5: +Inf in A, -Inf in B"]),
            (histogram("3"), histogram("3.0"), []),
            (histogram("3"), histogram("2"), ["{}: at 5: 3 4 1 2 3 in A, 3 4 1 2 2 in B"]),
            (
                answer("matrix", #"{"metric":{},"values":[[5,"1"],[6,"2"],[7,"3"]]}"#),
                answer("matrix", #"{"metric":{},"values":[[5,"1"],[6,"0"],[7,"0"]]}"#),
                ["{}: 2 of 3 values differ, first at 6: 2 in A, 0 in B"]
            ),
            (
                answer("matrix", #"{"metric":{},"values":[[5,"1"]]}"#),
                answer("matrix", #"{"metric":{},"values":[[6,"1"]]}"#),
                ["{}: A has a value at 5, B has one at 6, where the other has none"]
            ),
            (failure, failure, []), (failure, vector(), ["only A fails: what?"]),
            (vector(), failure, ["only B fails: what?"]),
            // A label that only one server has.
            (vector((#""a":"1","cluster":"eu""#, "1")), vector((#""a":"1""#, "1")), []),
            (
                vector((#""cluster":"eu""#, "1"), (#""cluster":"us""#, "1")), vector(("", "1")),
                ["some series differ only in labels that are ignored"]
            ),
        ] as [(String, String, [String])]
    )
    func `answers are compared by labels, times and values`(
        first: String,
        second: String,
        differences: [String]
    ) throws {
        var comparison = AnswerComparison()
        comparison.ignoredLabels = ["cluster"]
        let found = comparison.differences(
            try QueryAnswer(Array(first.utf8)),
            try QueryAnswer(Array(second.utf8))
        )
        #expect(found == differences)
    }

    @Test func `only the first differences are listed`() throws {
        let many = (0..<9).map { (labels: #""a":"\#($0)""#, value: "1") }
        let body = Self.answer(
            "vector",
            many.map { #"{"metric":{\#($0.labels)},"value":[5,"1"]}"# }.joined(separator: ",")
        )
        let found = AnswerComparison().differences(
            try QueryAnswer(Array(body.utf8)),
            try QueryAnswer(Array(Self.vector().utf8))
        )
        #expect(found.count == 4 && found.last == "and 6 more series")
    }

    @Test func `queries are read from lines, JSON and the query log of Prometheus`() throws {
        let text = """
            # the main dashboard
            sum(up)\r

              {job="api"}
            {"a.b"="c"}
            {"query":"rate(x[5m])","start":1700000000.5,"end":"2023-11-14T23:00:00Z","step":15}
            {"query":"up","time":1700000000}
            {"params":{"query":"down","start":"2023-11-14T22:00:00Z","end":"2023-11-14T22:00:00Z","step":0},"stats":{}}
            """
        #expect(
            try ComparedQuery.read(lines: text) == [
                ComparedQuery("sum(up)"), ComparedQuery(#"{job="api"}"#),
                ComparedQuery(#"{"a.b"="c"}"#),
                ComparedQuery(
                    "rate(x[5m])",
                    time: .range(start: "1700000000.5", end: "2023-11-14T23:00:00Z", step: "15")
                ),
                ComparedQuery("up", time: .instant("1700000000")),
                ComparedQuery("down", time: .instant("2023-11-14T22:00:00Z")),
            ]
        )
        #expect(throws: QueryFailure("line 2: the object has no \"query\"")) {
            try ComparedQuery.read(lines: "up\n{\"expr\":\"up\"}")
        }
    }

    @Test func `of the last requests of a server, only queries are asked again`() throws {
        let body = """
            {"status":"success","data":[
              {"count":2,"kind":"instant","tenant":"a","query":"up","start":1700000000,"end":1700000000},
              {"count":1,"kind":"series","tenant":"a","query":"{}","start":1,"end":2},
              {"count":1,"kind":"range","tenant":"a","query":"sum(up)","start":1,"end":2,"step":0.5}]}
            """
        #expect(
            try ComparedQuery.read(topQueries: Array(body.utf8)) == [
                ComparedQuery("up", time: .instant("1700000000")),
                ComparedQuery("sum(up)", time: .range(start: "1", end: "2", step: "0.5")),
            ]
        )
    }
}
