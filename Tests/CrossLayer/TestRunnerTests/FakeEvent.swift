/// An event of swift-testing's event stream, version 0, with the fields that the runner reads.
struct FakeEvent {
    var kind: String
    /// The name of a test, or `Suite` for a suite.
    var test: String
    var second = 0
    var symbol = "default"
    var text = ""

    static let runEnded = FakeEvent(kind: "runEnded", test: "Suite")

    static func started(_ test: String, at second: Int = 0) -> Self {
        Self(kind: "testStarted", test: test, second: second)
    }

    /// The runner ignores this event, so the test is only declared.
    static func planned(_ test: String) -> Self { Self(kind: "planStepStarted", test: test) }

    static func ended(_ test: String, at second: Int = 0) -> Self {
        Self(kind: "testEnded", test: test, second: second)
    }

    static func issue(_ test: String, symbol: String = "fail") -> Self {
        Self(kind: "issueRecorded", test: test, symbol: symbol, text: "Expectation failed")
    }

    static func skipped(_ test: String, because reason: String?) -> Self {
        let text = "Test \(test) skipped" + (reason.map { ": \"\($0)\"" } ?? ".")
        return Self(kind: "testSkipped", test: test, symbol: "skip", text: text)
    }

    static func cancelled(_ test: String, because reason: String) -> Self {
        let text = "Test \(test) was cancelled after 0.001 seconds: \"\(reason)\""
        return Self(kind: "testEnded", test: test, symbol: "skip", text: text)
    }

    /// Returns JSON lines that first declare each test and then report the events.
    static func stream(_ events: [Self], target: String) -> String {
        let declarations = Set(events.map(\.test)).sorted().map { test in
            let hasCases = events.contains { $0.test == test && $0.kind == "testCaseStarted" }
            return """
                {"kind": "test", "payload": {"id": "\(target).\(test)/A.swift:1:1", \
                "kind": "\(test == "Suite" ? "suite" : "function")", "isParameterized": \(hasCases)}}

                """
        }
        return (declarations + events.map { $0.line(target: target) }).joined()
    }

    private func line(target: String) -> String {
        """
        {"kind": "event", "payload": {"kind": "\(kind)", "testID": "\(target).\(test)/A.swift:1:1", \
        "instant": {"absolute": \(second)}, \
        "issue": {"sourceLocation": {"fileID": "\(target)/A.swift", "line": 7, "column": 9}}, \
        "messages": [{"symbol": "\(symbol)", "text": \(text.debugDescription)}]}}

        """
    }
}
