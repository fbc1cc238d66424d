import CoreMetrics
import Testing
import Tracing

@testable import Telemetry

@Suite struct ProcessTracerTests {
    private struct Broken: Error {}

    private static let trace = "0af7651916cd43dd8448eb211c80319c"

    private static func tracer(ratio: Double = 1, followsClients: Bool = true) -> ProcessTracer {
        var sampling = TraceSampling()
        (sampling.ratio, sampling.followsClients) = (ratio, followsClients)
        sampling.maximumRate = 1_000_000
        return ProcessTracer(sampling)
    }

    private static func headers(sampled: Bool) -> TraceHeaders {
        var headers = TraceHeaders()
        headers.add("traceparent", "00-\(trace)-0000000000000007-0\(sampled ? 1 : 0)")
        headers.add("tracestate", "a=b")
        return headers
    }

    /// The spans of one request, in the order of their ends.
    private static func spans(
        by tracer: ProcessTracer = tracer(),
        _ work: @Sendable (TraceSpan?) async -> Void
    ) async -> [FinishedSpan] {
        await withTracer(tracer) {
            await traced(tracer.request("GET", of: "a", headers: headers(sampled: true)), work)
        }
        return tracer.takeSpans(size: .max)
    }

    @Test func `steps are children of their request, and that of its caller`() async throws {
        let spans = await Self.spans { _ in
            try? await traced("outer") { span in
                span?.set("count", 3)
                try tracedSync(.step("inner", isCall: true)) { _ in throw Broken() }
            }
            try? await traced("late") { _ in throw CancellationError() }
        }
        try #require(spans.map(\.name) == ["inner", "outer", "late", "GET"])
        #expect(spans.map(\.parent) == [spans[1].id, spans[3].id, spans[3].id, 7])
        #expect(spans.map(\.kind) == [.client, .inner, .inner, .server])
        #expect(spans.map(\.error) == ["Broken()", "Broken()", nil, nil])
        #expect(spans.allSatisfy { $0.trace.description == Self.trace && $0.state == "a=b" })
        #expect(spans[1].attributes.map(\.value) == [.integer(3)])
        #expect(spans[3].attributes.map(\.value) == [.text("a")])
    }

    @Test func `outside of a trace, neither steps nor libraries make spans`() async {
        let tracer = Self.tracer()
        await withTracer(tracer) {
            await traced("step") { #expect($0 == nil) }
            InstrumentationSystem.tracer.startSpan("POST", ofKind: .client).end()
        }
        #expect(tracer.waitingCount == 0)
    }

    @Test(arguments: [(0.0, 0...0), (0.01, 800...1200), (1, 100_000...100_000)])
    func `requests are sampled at the ratio`(ratio: Double, expected: ClosedRange<Int>) {
        let tracer = Self.tracer(ratio: ratio)
        let count = (0..<100_000).count { _ in
            tracer.request("GET", of: "a", headers: TraceHeaders()) != nil
        }
        #expect(expected.contains(count))
    }

    @Test(arguments: [true, false], [true, false])
    func `the client decides, unless that is turned off`(isSampled: Bool, follows: Bool) {
        let tracer = Self.tracer(ratio: isSampled ? 0 : 1, followsClients: follows)
        let span = tracer.request("GET", of: "a", headers: Self.headers(sampled: isSampled))
        #expect((span != nil) == (isSampled == follows))
    }

    @Test func `rare jobs are always traced, and calls as their caller says`() {
        withTracer(Self.tracer(ratio: 1e-15, followsClients: false)) {
            #expect(TraceSpan.job("flush", of: "a", isRare: true) != nil)
            #expect(TraceSpan.job("rules", of: "a", isRare: false) == nil)
            #expect(TraceSpan.call("Write", of: "a", headers: Self.headers(sampled: true)) != nil)
            #expect(TraceSpan.call("Write", of: "a", headers: Self.headers(sampled: false)) == nil)
        }
        withTracer(Self.tracer(ratio: 0)) {
            #expect(TraceSpan.job("flush", of: "a", isRare: true) == nil)
        }
    }

    @Test func `a long trace and a long text are cut, and say so`() async throws {
        let tracer = Self.tracer()
        let spans = await Self.spans(by: tracer) { span in
            span?.set("text", "a" + String(repeating: "é", count: 5000))
            for _ in 0..<1200 { await traced("step") { _ in } }
        }
        #expect(spans.count == LocalTrace.maximumSpans)
        let text = "a" + String(repeating: "é", count: 1023) + "…"
        #expect(spans.last?.attributes.map(\.value) == [.integer(201), .text("a"), .text(text)])
        #expect(
            tracer.losses.takeUnreported().map { "\($0.name)=\($0.count)" } == [
                "trace_too_long=201"
            ]
        )
    }

    @Test func `a client that samples everything leaves the rate of others alone`() {
        var sampling = TraceSampling()
        (sampling.ratio, sampling.maximumRate) = (1, 1)
        let tracer = ProcessTracer(sampling)
        let sampled = Self.headers(sampled: true)
        let count = (0..<1000).count { _ in tracer.request("POST", of: "a", headers: sampled) != nil
        }
        // The rate limit admits one trace per second, so the count depends on how long the loop takes.
        #expect((1..<100).contains(count))
        #expect(tracer.losses.takeUnreported().map(\.count) == [1000 - count])
        #expect(tracer.request("POST", of: "b", headers: sampled) != nil)
        #expect(tracer.request("GET", of: "a", headers: sampled) != nil)
        #expect(tracer.request("POST", of: "a", headers: TraceHeaders()) != nil)
    }

    @Test func `the rate of a lane starts again each second`() {
        var rates = TraceRates()
        let admitted = [5, 5, 5, 6].map { rates.admit(TraceLane(index: 1), second: $0, limit: 2) }
        #expect(admitted == [true, true, false, true])
    }

    @Test func `a full queue drops spans of the lane that has the most`() {
        func span(_ name: String) -> FinishedSpan {
            FinishedSpan(trace: TraceID(high: 0, low: 1), id: 1, name: name, start: 0, end: 0)
        }
        var queue = SpanQueue(maximumSize: 1000 * span("a").size)
        var dropped = 0
        for _ in 0..<5000 { dropped += queue.add(span("a"), to: TraceLane(index: 1)) }
        for _ in 0..<10 { dropped += queue.add(span("b"), to: TraceLane(index: 2)) }
        #expect(dropped == 4010 && queue.count == 1000)
        let first = queue.take(size: 200 * span("a").size)
        #expect(first.count == 200 && first.count { $0.name == "b" } == 10)
        #expect(queue.take(size: .max).count == 800 && queue.count == 0)
    }

    @Test func `a histogram has the last trace of each bucket, which only OpenMetrics shows`() async
    {
        let registry = PrometheusMetricsRegistry(buckets: [1])
        let timer = registry.makeTimer(label: "wait_seconds", dimensions: [])
        registry.makeCounter(label: "calls_total", dimensions: []).increment(by: 1)
        registry.makeCounter(label: "odd", dimensions: []).increment(by: 1)
        _ = await Self.spans { _ in timer.recordNanoseconds(2_500_000_000) }
        timer.recordNanoseconds(500_000_000)
        timer.recordNanoseconds(3_000_000_000)
        let families = registry.families().filter { !$0.name.hasPrefix("engram") }
        let text = OpenMetricsText.render(families).replacing(
            /2\.5 \d{10}(\.\d+)?\n/,
            with: "2.5 TIME\n"
        )
        #expect(
            text == """
                # TYPE calls counter
                calls_total 1
                # TYPE odd unknown
                odd 1
                # TYPE wait_seconds histogram
                wait_seconds_bucket{le="1"} 1
                wait_seconds_bucket{le="+Inf"} 3 # {trace_id="\(Self.trace)"} 2.5 TIME
                wait_seconds_sum 6
                wait_seconds_count 3
                # EOF

                """
        )
        #expect(!registry.render().contains("trace_id"))
    }
}
