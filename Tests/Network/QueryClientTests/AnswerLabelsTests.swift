import MetricsModel
import Testing

@testable import QueryClient

@Suite struct AnswerLabelsTests {
    @Test(arguments: [
        (#"{"metric":{}}"#, #"{"metric":[]}"#),
        (
            #"{"metric" : {"a:":"}\"{\\","metric":""},"b":{}}"#,
            #"{"metric" : ["a:","}\"{\\","metric",""],"b":{}}"#
        ),
        (#"["metric",{"a":1}]"#, #"["metric",{"a":1}]"#), (#"{"metric":"\"#, #"{"metric":"\"#),
    ])
    func `only the objects of labels become lists`(json: String, expected: String) {
        #expect(AnswerLabels.asLists(in: Array(json.utf8)) == Array(expected.utf8))
    }

    @Test func `labels whose names look the same are both shown`() throws {
        let answer = try Self.answer("\"caf\u{E9}\":\"1\",\"cafe\u{301}\":\"2\"")
        guard case .vector(let elements)? = answer.data?.result else {
            return #expect(Bool(false), "not a vector")
        }
        #expect(elements.map(\.metric.labels) == [["caf\u{E9}": "1", "cafe\u{301}": "2"]])
    }

    @Test func `series whose values look the same are different in a comparison`() throws {
        let answers = try ["caf\u{E9}", "cafe\u{301}"].map { try Self.answer("\"a\":\"\($0)\"") }
        #expect(AnswerComparison().differences(answers[0], answers[1]).count == 2)
    }

    private static func answer(_ labels: String) throws -> QueryAnswer {
        let json =
            #"{"status":"success","data":{"resultType":"vector","#
            + #""result":[{"metric":{\#(labels)},"value":[1,"1"]}]}}"#
        return try QueryAnswer(Array(json.utf8))
    }
}
