import Foundation
import Testing

@testable import Telemetry
@testable import TraceSending

@Suite struct SpanFormatTests {
    private static var span: FinishedSpan {
        FinishedSpan(
            trace: TraceID(high: 1, low: 0xAB00_0000_0000_0002),
            id: 3,
            parent: 4,
            state: "a=b",
            name: "fetch",
            kind: .client,
            start: 5000,
            end: 5001,
            attributes: [
                ("b", .boolean(true)), ("i", .integer(-1)), ("n", .number(0.5)),
                ("t", .text(String(repeating: "x", count: 200))),
            ],
            error: "\"no\""
        )
    }

    private static let resource = [NamedText("service.name", "engram"), NamedText("zone", "a")]

    /// The expected bytes are what OpenTelemetry's Python protobuf classes write for the same span.
    @Test func `a request of OTLP has the bytes that OpenTelemetry writes`() {
        let bytes = OTLPMessages.request([Self.span], of: Self.resource)
        let digits = bytes.map { String(format: "%02x", $0) }.joined()
        let expected = [
            "0a88030a270a180a0c736572766963652e6e616d6512080a06656e6772616d0a0b0a047a6f6e6512",
            "030a016112dc020a080a06656e6772616d12cf020a100000000000000001ab000000000000021208",
            "00000000000000031a03613d62220800000000000000042a05666574636830033988130000000000",
            "004189130000000000004a070a0162120210014a100a0169120b18ffffffffffffffffff014a0e0a",
            "016e120921000000000000e03f4ad1010a017412cb010ac801",
            String(repeating: "78", count: 200),
            "7a081204226e6f221802",
        ]
        #expect(digits == expected.joined())
    }

    @Test(arguments: [
        ([UInt8](), 0), ([0x0A, 0], 0), ([0x0A, 3, 0x08, 0x81, 0x01], 129),
        ([0x0A, 3, 0x12, 1, 0x41], 0), ([0x0A, 9, 0x08, 0x80], 0), (Array("{}".utf8), 0),
        ([0x0A, 11, 0x08] + Array(repeating: 0xFF, count: 20), .max),
    ])
    func `a response may say how many spans were rejected`(response: [UInt8], count: Int) {
        #expect(OTLPMessages.rejectedCount(in: response) == count)
    }

    @Test func `Zipkin gets microseconds, and all attributes as texts`() {
        var first = Self.span
        (first.parent, first.kind, first.attributes, first.error) = (nil, .inner, [], nil)
        let text = String(
            decoding: ZipkinJSON.request([Self.span, first], of: Self.resource),
            as: UTF8.self
        )
        let ids = #"{"traceId":"0000000000000001ab00000000000002","id":"0000000000000003","#
        let rest = #""timestamp":5,"duration":1,"localEndpoint":{"serviceName":"engram"},"tags":"#
        let expected = [
            "[", ids, #""parentId":"0000000000000004","name":"fetch","kind":"CLIENT","#, rest,
            #"{"b":"true","i":"-1","n":"0.5","t":""#, String(repeating: "x", count: 200),
            #"","error":"\"no\"","zone":"a"}},"#, ids, #""name":"fetch","#, rest,
            #"{"zone":"a"}}]"#,
        ]
        #expect(text == expected.joined())
    }
}
