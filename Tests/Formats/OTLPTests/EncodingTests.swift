import MetricsModel
import OTLP
import RemoteWrite
import TestSupport
import Testing

@Suite struct EncodingTests {
    @Test(arguments: [
        "", " \r\n", "{}", "\u{feff}{'resourceMetrics':null,'other':[1e3,{'a':[true,null,'\\n']}]}",
    ])
    func `an empty request in JSON is taken`(json: String) throws {
        #expect(try Translated(json: json).counts.dataPoints == 0)
    }

    @Test func `JSON is read in all its spellings`() throws {
        let translated = try Translated(
            json: #"""
                { 'resource_metrics': [{ 'scope_metrics': [{ 'metrics': [{
                  'sum': { 'data_points': [{ 'time_unix_nano': 1e9, 'as_int': '-2.0', 'flags': null, 'attributes': [
                      { 'value': { 'string_value': '\u00e9\ud83d\ude00\ud83d\/\t' }, '\u006bey': 'a' }] }],
                    'aggregation_temporality': 'AGGREGATION_TEMPORALITY_CUMULATIVE' },
                  'name': 'm' }] }] }] }
                """#
        )
        #expect(translated.lines == ["m{a=é😀\u{fffd}/\t} -2"])
        #expect(translated.rows.map(\.time) == [1000])
    }

    @Test(arguments: [
        ("[]", "'{' (at byte 0)"), ("{} x", "its end (at byte 3)"),
        ("{'a':}", "a value (at byte 5)"),
        ("{'a':1,}", "a string (at byte 7)"), ("{'a", "the end of a string (at byte 3)"),
        ("{'\\x':1}", "an escape sequence (at byte 3)"),
        ("{'resourceMetrics':{}}", "'[' (at byte 19)"),
        ("{'a':" + String(repeating: "[", count: 200), "at most 100 levels (at byte 104)"),
    ])
    func `broken JSON fails the request with its place`(json: String, needed: String) {
        #expect(throws: WriteRequestError.malformed("JSON of OTLP needs \(needed)")) {
            try Translated(json: json)
        }
    }

    @Test(arguments: [
        "'count':-1", "'count':'18446744073709551616'", "'count':1.5", "'count':1e400",
        "'scale':2147483648",
        "'sum':'nan(2)'", "'sum':''", "'positive':{'bucketCounts':[1,null]}",
        "'exemplars':[{'spanId':'abc'}]",
        "'attributes':[{'value':{'bytesValue':'a'}}]",
    ])
    func `a value of another type fails the request`(field: String) {
        let error = #expect(throws: WriteRequestError.self) {
            try Translated(
                json: Sent.metrics(Sent.metric("exponentialHistogram", [Sent.point(field)]))
            )
        }
        #expect("\(String(describing: error))".contains("a value of the type"))
    }

    @Test func `JSON does not grow beyond the limit of a body`() {
        var limits = WriteRequestLimits()
        limits.maximumBodySize = 400
        #expect(throws: WriteRequestError.tooLarge("request has more than 400 bytes as protobuf")) {
            try Translated(
                json: Sent.request(Array(repeating: "{}", count: 100).joined(separator: ",")),
                limits: limits
            )
        }
    }

    @Test func `responses are written in both encodings`() {
        var partial = WireWriter()
        partial.message(1) {
            $0.number(1, 300)
            $0.message(2, Array("é\n".utf8))
        }
        #expect(OTLPEncoding.protobuf.response().isEmpty)
        #expect(
            OTLPEncoding.protobuf.response(rejectedPoints: 300, message: "é\n") == partial.bytes
        )
        #expect(OTLPEncoding.json.response() == Array("{}".utf8))
        #expect(
            String(
                decoding: OTLPEncoding.json.response(rejectedPoints: 300, message: "é\n"),
                as: UTF8.self
            )
                == #"{"partialSuccess":{"rejectedDataPoints":"300","errorMessage":"é\n"}}"#
        )
    }

    @Test func `a status can say when to try again`() {
        let type = "type.googleapis.com/google.rpc.RetryInfo"
        var status = WireWriter()
        status.number(1, 8)
        status.message(2, Array("slow".utf8))
        #expect(OTLPEncoding.protobuf.status(code: 8, message: "slow") == status.bytes)
        status.message(3) {
            $0.message(1, Array(type.utf8))
            $0.message(2, [0x0a, 2, 0x08, 5])
        }
        #expect(
            OTLPEncoding.protobuf.status(code: 8, message: "slow", retryAfterSeconds: 5)
                == status.bytes
        )
        #expect(
            String(
                decoding: OTLPEncoding.json.status(code: 8, message: "slow", retryAfterSeconds: 5),
                as: UTF8.self
            )
                == #"{"code":8,"message":"slow","details":[{"@type":"\#(type)","retryDelay":"5s"}]}"#
        )
    }

    @Test(arguments: ["'asDouble':null", "'value':5"], ["sum", "gauge"])
    func `a point without a value is refused in JSON`(fields: String, kind: String) throws {
        let translated = try Translated(
            json: Sent.metrics(
                Sent.metric(kind, [Sent.point(fields), Sent.point("'asInt':0", at: 1001)])
            )
        )
        #expect(translated.rows.map(\.time) == [1_001_000])
        #expect(translated.reason?.hasSuffix("it has no value") == true)
    }

    @Test(arguments: ["resourceMetrics", "scopeMetrics", "dataPoints"])
    func `a member in the wrong letter case is named`(name: String) throws {
        let request = Sent.metrics(Sent.metric("sum", [Sent.point()]))
        let translated = try Translated(json: request.replacing(name, with: name.lowercased()))
        #expect(translated.counts.warning?.hasSuffix("spelt \(name)") == true)
    }
}
