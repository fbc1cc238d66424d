import Testing

@testable import Diagnosis

@Suite struct FailoverChecksTests {
    @Test func `the ingesters that queries wait for are named`() {
        #expect(FailoverChecks.problems(awaited: []).isEmpty)
        let texts = FailoverChecks.problems(awaited: ["a", "b"]).map { "\($0)" }
        #expect(texts.count == 1 && texts[0].contains("again: a and b."))
    }
}
