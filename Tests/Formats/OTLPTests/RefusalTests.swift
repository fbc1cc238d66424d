import MetricsModel
import OTLP
import RemoteWrite
import Testing

@Suite struct RefusalTests {
    private static let good = Sent.metric("gauge", "good", [Sent.point()])

    private static func nested(_ depth: Int) -> String {
        let value = (0..<depth).reduce("{}") { inner, _ in
            "{'kvlistValue':{'values':[{'value':\(inner)}]}}"
        }
        return "'attributes':[{'key':'deep','value':\(value)}]"
    }

    private static func list(_ item: String, _ count: Int) -> String {
        Array(repeating: item, count: count).joined(separator: ",")
    }

    @Test(
        arguments: [
            ("gauge", Sent.attributes(["ключ": "a"]), #"the attribute "ключ" cannot be a label"#),
            ("gauge", "'timeUnixNano':0", "the data point has no time"),
            ("gauge", nested(17), #"the attribute "deep" has more than 16 levels"#),
            ("gauge", "'attributes':[\(list("{}", 4097))]", "more than 4096 attributes"),
            (
                "gauge",
                "'attributes':[{'key':'a','value':{'arrayValue':{'values':[\(list("{}", 50_000))]}}}]",
                #"the attribute "a" has more than"#
            ),
            ("exponentialHistogram", "'scale':-5", "the scale is -5"),
            (
                "exponentialHistogram", "'count':1,'zeroCount':2",
                "the count is 1, but the buckets add up to 2"
            ),
            (
                "exponentialHistogram",
                "'zeroCount':1,'positive':{'bucketCounts':['18446744073709551615']}",
                "the count is 0"
            ),
            (
                "exponentialHistogram",
                "'count':1,'positive':{'offset':2147483647,'bucketCounts':[1]}",
                "the index of a bucket"
            ),
            (
                "exponentialHistogram", "'positive':{'bucketCounts':[\(list("0", 16_385))]}",
                "more than 16384 buckets"
            ),
            ("histogram", "'explicitBounds':[2,1]", "the bounds are not"),
            ("histogram", "'bucketCounts':[0,0]", "the bounds are not"),
        ].enumerated().map { Case(number: $0, kind: $1.0, fields: $1.1, reason: $1.2) }
    )
    func `a bad point is refused with its reason, and the rest is stored`(item: Case) throws {
        let bad = Sent.metric(item.kind, "bad", [Sent.point(item.fields), Sent.point(item.fields)])
        let translated = try Translated(json: Sent.metrics(bad, Self.good)) {
            $0.convertsHistogramsToNHCB = true
        }
        #expect(translated.lines == ["good{} 1"])
        #expect(translated.metadata.map(\.name) == ["good"])
        #expect(translated.counts.dataPoints == 3 && translated.counts.refusedPoints == 2)
        #expect(translated.reason?.hasPrefix(#"metric "bad": "# + item.reason) == true)
    }

    struct Case: CustomTestStringConvertible {
        let number: Int
        let kind: String
        let fields: String
        let reason: String

        var testDescription: String { "\(number): \(reason)" }
    }

    @Test func `the deepest value is taken`() throws {
        #expect(
            try Translated(
                json: Sent.metrics(
                    Sent.metric("gauge", [Sent.point("'asInt':0," + Self.nested(16))])
                )
            )
            .rows.count == 1
        )
    }

    @Test(arguments: TranslationStrategy.allCases)
    func `a metric without a name or a temporality loses its points`(
        strategy: TranslationStrategy
    ) throws {
        let request = Sent.metrics(
            Sent.metric("sum", "", unit: "s", [Sent.point()]),
            "{'name':'m','sum':{'dataPoints':[\(Sent.point())]}}",
            Self.good
        )
        let translated = try Translated(json: request) { $0.translationStrategy = strategy }
        #expect(translated.lines == ["good{} 1"] && translated.counts.refusedPoints == 2)
    }

    @Test func `a bad attribute of a resource costs its points only if it is promoted`() throws {
        let request = Sent.request(
            Sent.resource(["service.name": "a", "..": "b"], metrics: [Self.good])
        )
        let translated = try Translated(json: request)
        #expect(translated.lines == ["good{job=a} 1"])
        #expect(
            translated.counts.warning?.hasPrefix(#"target_info is left out: the attribute "..""#)
                == true
        )
        #expect(
            try Translated(json: request) { $0.promotesAllResourceAttributes = true }.counts
                .refusedPoints == 1
        )
    }

    @Test(arguments: [0, 300_000, Int64.max])
    func `target_info has a bounded number of samples`(lookback: Int64) throws {
        let gauge = Sent.metric("gauge", [Sent.point(at: 1), Sent.point(at: 1_800_000_000)])
        let request = Sent.request(Sent.resource(["job": "a"], metrics: [gauge]))
        let translated = try Translated(json: request) { $0.lookbackMilliseconds = lookback }
        #expect(translated.rows.count == (lookback == .max ? 4 : 602))
        #expect(translated.rows.last?.time == 1_800_000_000_000)
        #expect((translated.counts.warning == nil) == (lookback == .max))
    }

    @Test func `old points of many resources do not make a request too large`() throws {
        let gauge = Sent.metric("gauge", [Sent.point(at: 1), Sent.point(at: 1_800_000_000)])
        let resources = (0..<10).map {
            Sent.resource(["a": "\($0)", "job": "a"], metrics: [gauge])
        }
        var limits = WriteRequestLimits()
        limits.maximumSeries = 2000
        let request = Sent.request(resources.joined(separator: ","))
        let translated = try Translated(json: request, limits: limits)
        #expect(translated.rows.count == 20 + 600 + 9)
        #expect(translated.counts.rejectedPoints(refusedSamples: 10) == 10)
    }

    @Test func `a long attribute of a resource is not used without end`() throws {
        var limits = WriteRequestLimits()
        limits.maximumKeyBytes = 1 << 16
        let ones = Self.list("1", 500)
        let metrics = [
            Sent.metric(
                "histogram",
                [Sent.point("'explicitBounds':[\(ones)],'bucketCounts':[\(ones)]")]
            ),
            // The next two metrics have many points but produce almost no data to store.
            Sent.metric("sum", isDelta: true, [Self.list(Sent.point(), 500)]),
            Sent.metric("exponentialHistogram", [Self.list(Sent.point("'scale':-9"), 500)]),
        ]
        let attributes = Sent.attributes(["service.name": String(repeating: "x", count: 4000)])
        for scopes in metrics.map({ "{'metrics':[\($0)]}" }) + [Self.list("{}", 500)] {
            let error = #expect(throws: WriteRequestError.self) {
                let request = Sent.request(
                    "{'resource':{\(attributes)},'scopeMetrics':[\(scopes)]}"
                )
                _ = try Translated(json: request, limits: limits) {
                    $0.promotesScopeMetadata = true
                }
            }
            if case .malformed(let reason) = error { Issue.record("\(reason)") }
        }
    }

    @Test func `refused points count against the limit of a request`() {
        var limits = WriteRequestLimits()
        limits.maximumSamples = 2
        #expect(throws: WriteRequestError.tooLarge("more than 2 data points in one request")) {
            try Translated(
                json: Sent.metrics(Sent.metric("gauge", ["{}", "{}", "{}"])),
                limits: limits
            )
        }
    }

    @Test func `damaged protobuf fails the request with its place`() {
        #expect(
            throws: WriteRequestError.malformed(
                "field has 5 bytes, but only 0 are left (at byte 3)"
            )
        ) {
            try Translated([0x0a, 2, 0x12, 5])
        }
    }

    @Test(arguments: [(1, 1), (2, 2), (5, 2), (6, 3), (9, 3), (100, 3)])
    func `refused samples are converted to data points`(samples: Int, points: Int) throws {
        let point = Sent.point("'explicitBounds':[1,2],'bucketCounts':[0,0,0]")
        let counts = try Translated(
            json: Sent.metrics(Sent.metric("histogram", [point, "{}", point]))
        ).counts
        #expect(counts.samples == 8)
        #expect(counts.rejectedPoints(refusedSamples: samples) == points)
    }
}
