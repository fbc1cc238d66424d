import NIOHPACK
import Testing

@testable import ClusterTransport

@Suite struct CallHeadersTests {
    @Test(arguments: [
        ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="),
        ("fooba", "Zm9vYmE="), ("foobar", "Zm9vYmFy"),
    ])
    func `base64 is as in RFC 4648, and read without padding, too`(text: String, encoded: String) {
        #expect(HeaderEncoding.base64(Array(text.utf8)) == encoded)
        #expect(HeaderEncoding.bytes(base64: encoded) == Array(text.utf8))
        let unpadded = String(encoded.prefix { $0 != "=" })
        #expect(HeaderEncoding.bytes(base64: unpadded) == Array(text.utf8))
    }

    @Test func `all bytes survive base64, and other texts are refused`() {
        let bytes = (0...255).map { UInt8($0) }
        #expect(HeaderEncoding.bytes(base64: HeaderEncoding.base64(bytes)) == bytes)
        #expect(HeaderEncoding.bytes(base64: "a b") == nil)
    }

    @Test(arguments: [
        ("plain text ~", "plain text ~"), ("100 %", "100 %25"), ("größe\n", "gr%C3%B6%C3%9Fe%0A"),
    ])
    func `a status message is percent-encoded`(text: String, encoded: String) {
        #expect(HeaderEncoding.percentEncoded(text) == encoded)
        #expect(HeaderEncoding.percentDecoded(encoded) == text)
    }

    @Test(arguments: ["%", "%4", "%zz", "%+1", "100 %"])
    func `what is not percent-encoded stays as it is`(text: String) {
        #expect(HeaderEncoding.percentDecoded(text) == text)
    }

    @Test(arguments: [
        (Duration.seconds(120), "120000m"), (.milliseconds(1), "1m"), (.zero, "1m"),
        (.seconds(9999), "9999000m"), (.seconds(10_000), "10000S"), (.seconds(1 << 40), "9999999S"),
    ])
    func `a timeout has at most seven digits`(duration: Duration, text: String) {
        #expect(HeaderEncoding.timeout(duration) == text)
    }

    @Test(arguments: [
        ("2H", Duration.seconds(7200)), ("3M", .seconds(180)), ("4S", .seconds(4)),
        ("5m", .milliseconds(5)), ("119999987u", nil), ("99999999u", .microseconds(99_999_999)),
        ("7n", .nanoseconds(7)), ("7", nil), ("", nil), ("x", nil), ("-1S", nil), ("7d", nil),
    ])
    func `timeouts are read in all units`(text: String, duration: Duration?) {
        #expect(HeaderEncoding.duration(timeout: text) == duration)
    }

    @Test func `an error survives its way through the trailers`() throws {
        var error = CallError(.resourceExhausted, "größe: 100 %")
        error.failure = [1, 2, 255]
        for isWholeAnswer in [false, true] {
            let trailers = CallHeaders.trailers(error, isWholeAnswer: isWholeAnswer)
            #expect(trailers.contains(name: ":status") == isWholeAnswer)
            let found = try #require(CallHeaders.error(in: trailers))
            #expect(found.code == error.code)
            #expect(found.message == error.message)
            #expect(found.failure == error.failure)
            #expect(
                CallHeaders.error(in: CallHeaders.trailers(nil, isWholeAnswer: isWholeAnswer))
                    == nil
            )
        }
    }

    @Test func `a long message is cut, because receivers limit the size of headers`() throws {
        let error = CallError(.unknown, String(repeating: "%", count: 100_000))
        let trailers = CallHeaders.trailers(error, isWholeAnswer: false)
        #expect(try #require(trailers.first(name: "grpc-message")).utf8.count < 2000)
    }

    @Test(
        arguments: [
            ([":status": "200", "content-type": "application/grpc"], nil),
            ([":status": "200", "content-type": "application/grpc+proto"], nil),
            ([":status": "200", "content-type": "text/html"], .unknown),
            ([":status": "200"], .unknown),
            ([":status": "404"], .unimplemented),
            ([":status": "503", "content-type": "application/grpc"], .unavailable),
            ([:], .unknown),
        ] as [(HPACKHeaders, CallError.Code?)]
    )
    func `an answer begins with status 200 and the type of gRPC`(
        headers: HPACKHeaders,
        code: CallError.Code?
    ) {
        #expect(CallHeaders.fault(ofAnswer: headers)?.code == code)
    }

    @Test(
        arguments: [
            (["grpc-status": "0"], nil), (["grpc-status": "14"], .unavailable),
            (["grpc-status": "5"], .unknown), (["grpc-status": "x"], .unknown), ([:], .unknown),
            ([":status": "502"], .unavailable),
            ([":status": "200", "content-type": "application/grpc"], .unknown),
        ] as [(HPACKHeaders, CallError.Code?)]
    )
    func `trailers without success are an error`(trailers: HPACKHeaders, code: CallError.Code?) {
        #expect(CallHeaders.error(in: trailers)?.code == code)
    }
}
