import Testing

@testable import Telemetry

@Suite struct TraceHeadersTests {
    private static let trace = "0af7651916cd43dd8448eb211c80319c"
    private static let short = "8448eb211c80319c"
    private static let span = "b7ad6b7169203331"

    /// - Parameter lines: Headers as `name: value`. In a value, `T` stands for a trace ID, `H` for its lower half,
    ///   and `S` for a span ID.
    private static func caller(_ lines: [String]) -> CallerTrace? {
        var headers = TraceHeaders()
        for line in lines {
            let parts = line.split(separator: ": ", maxSplits: 1)
            let value = parts[1].replacing("T", with: trace).replacing("H", with: short)
            headers.add(String(parts[0]), String(value.replacing("S", with: span)))
        }
        return CallerTrace(headers)
    }

    private static let valid: [([String], Bool?)] = [
        (["traceparent: 00-T-S-01"], true), (["traceparent: 00-T-S-00"], false),
        (["traceparent: 00-T-S-03"], true), (["traceparent: 01-T-S-01-later"], true),
        (["b3: T-S-1"], true), (["b3: T-S-d-S"], true), (["b3: T-S-0"], false), (["b3: T-S"], nil),
        (["x-b3-traceid: T", "x-b3-spanid: S", "x-b3-sampled: 1"], true),
        (["x-b3-traceid: T", "x-b3-spanid: S", "x-b3-sampled: false"], false),
        (["x-b3-traceid: T", "x-b3-spanid: S", "x-b3-flags: 1"], true),
        (["x-b3-traceid: T", "x-b3-spanid: S"], nil),
        (["b3: H-S-1", "traceparent: 00-T-S-00"], false),
        (["traceparent: broken", "b3: T-S-1"], true),
    ]

    @Test(arguments: valid)
    func `all forms name the trace, the span and the decision`(lines: [String], isSampled: Bool?) {
        let caller = Self.caller(lines)
        #expect(caller?.id?.description == Self.trace)
        #expect(caller?.span?.sixteenDigits == Self.span)
        #expect(caller?.isSampled == isSampled)
    }

    @Test(arguments: [
        "traceparent: 00-T-S", "traceparent: ff-T-S-01", "traceparent: 00-T-S-01-more",
        "traceparent: 00-H-S-01", "traceparent: 00-T-0000000000000000-01", "traceparent: ---",
        "traceparent: 00-00000000000000000000000000000000-S-01", "traceparent: 00-T-S-+1",
        "traceparent: 00-T-b7ad6b716920333g-01", "traceparent: 00-T-S-é", "b3: T", "b3: -",
        "b3: T-T-1", "x-b3-traceid: T", "x-b3-sampled: perhaps", "tracestate: a=b", "host: T",
    ])
    func `an invalid header is ignored`(line: String) { #expect(Self.caller([line]) == nil) }

    @Test func `B3 may have a short ID, or only a decision`() {
        let padded = String(repeating: "0", count: 16) + Self.short
        #expect(Self.caller(["b3: H-S-1"])?.id?.description == padded)
        #expect(Self.caller(["b3: 0"]) == CallerTrace(isSampled: false))
        #expect(Self.caller(["x-b3-sampled: 1"]) == CallerTrace(isSampled: true))
    }

    @Test func `a trace is passed on in all forms, with its state`() throws {
        let lines = ["traceparent: 00-T-S-01", "tracestate: a=1", "tracestate: b=2"]
        let headers = try #require(Self.caller(lines)).headers
        #expect(
            headers.fields.map { "\($0.name.rawValue): \($0.value)" } == [
                "traceparent: 00-\(Self.trace)-\(Self.span)-01", "tracestate: a=1,b=2",
                "b3: \(Self.trace)-\(Self.span)-1", "x-b3-traceid: \(Self.trace)",
                "x-b3-spanid: \(Self.span)", "x-b3-sampled: 1",
            ]
        )
    }

    @Test(arguments: ["a=\r\nhost: b", String(repeating: "a", count: 513)])
    func `a state that cannot be a header is not passed on`(state: String) {
        #expect(Self.caller(["traceparent: 00-T-S-01", "tracestate: " + state])?.state == "")
    }
}
