import CZlib
import CZstd
import HTTPTypes
import HummingbirdTesting
import NIOCore
import TestSupport
import Testing

@testable import PrometheusAPI

@Suite struct CompressionTests {
    @Test(arguments: [
        ("gzip", "gzip"), ("gzip;q=1.0, identity; q=0.5, *;q=0", "gzip"), ("GZIP", "gzip"),
        ("deflate, gzip, br", "gzip"), ("x-gzip", "gzip"), ("*", "gzip"), ("zstd", "zstd"),
        ("gzip, deflate, br, zstd", "zstd"), ("gzip, zstd;q=0.9", "gzip"),
        ("gzip;q=0.2, zstd;q=0.3", "zstd"), ("gzip;q=0", nil), ("*;q=0", nil), ("", nil),
        ("identity", nil), ("identity, gzip;q=0.5", nil), ("br", nil), ("gzip;q=x", nil),
        ("gzip ;\tq=0.001", "gzip"), (";;,", nil), ("*, gzip;q=0", nil),
    ])
    func `the coding that the client prefers is used`(field: String, coding: String?) {
        #expect(ContentCoding.preferred(in: [field])?.rawValue == coding)
    }

    @Test func `several header fields form one list`() {
        #expect(ContentCoding.preferred(in: []) == nil)
        #expect(ContentCoding.preferred(in: ["gzip;q=0.5", "zstd;q=0.4"]) == .gzip)
    }

    @Test(arguments: [ContentCoding.gzip, .zstd], [0, 1, 1023, 70_000, 3_000_000])
    func `compressed bytes read back`(coding: ContentCoding, size: Int) throws {
        var generator = SeededGenerator(seed: UInt64(size))
        // The first half is random, and the second half is compressible.
        let bytes =
            generator.bytes(count: size - size / 2) + [UInt8](repeating: 97, count: size / 2)
        let compressed = try coding.compress(ByteBuffer(bytes: bytes))
        #expect(Self.expand(compressed, coding, size: size) == bytes)
    }

    @Test(arguments: [ContentCoding.gzip, .zstd])
    func `cancellation ends compression within a megabyte`(coding: ContentCoding) {
        var asked = 0
        let bytes = ByteBuffer(repeating: 7, count: 8 * ContentCoding.partSize)
        #expect(throws: CancellationError.self) {
            try coding.compress(bytes) {
                asked += 1
                if asked == 3 { throw CancellationError() }
            }
        }
        #expect(asked == 3)
    }

    @Test(arguments: ["gzip", "zstd"])
    func `large answers are compressed if the client accepts it`(name: String) async throws {
        try await TestNode().serve { client async throws in
            let text = String(repeating: "x", count: ContentCoding.threshold)
            let form = ByteBuffer(string: "query=%22\(text)%22")
            let plain = try await client.send(.post, "/api/v1/query", body: form)
            #expect(plain.headers[.contentEncoding] == nil)
            #expect(plain.headers[.vary] == "Accept-Encoding")
            let headers: HTTPFields = [.acceptEncoding: name]
            let answer = try await client.execute("/api/v1/query", .post, headers, form)
            let body = try #require(answer.body)
            #expect(answer.headers[.contentEncoding] == name)
            #expect(answer.headers[.contentType] == "application/json")
            #expect(answer.headers[.vary] == "Accept-Encoding")
            #expect(answer.headers[.contentLength] == String(body.readableBytes))
            #expect(body.readableBytes < 300)
            let coding = try #require(ContentCoding(rawValue: name))
            let expanded = Self.expand(body, coding, size: plain.body.utf8.count)
            #expect(expanded == Array(plain.body.utf8))
        }
    }

    @Test func `small answers and errors are not compressed`() async throws {
        try await TestNode().serve { client async throws in
            for query in ["up", "up%7B"] {
                let answer = try await client.send(.get, "/api/v1/query?query=\(query)") {
                    $0[.acceptEncoding] = "gzip"
                }
                #expect(answer.headers[.contentEncoding] == nil)
                #expect(answer.body.hasPrefix("{"))
            }
        }
    }

    static func expand(
        _ bytes: ByteBuffer,
        _ coding: ContentCoding,
        size: Int
    ) -> [UInt8]? {
        var count = 0
        // One byte more, so that the buffer has an address even if the size is 0.
        let result = [UInt8](unsafeUninitializedCapacity: size + 1) { output, initialized in
            bytes.withUnsafeReadableBytes { input in
                switch coding {
                case .zstd:
                    count = ZSTD_decompress(
                        output.baseAddress,
                        size,
                        input.baseAddress,
                        input.count
                    )
                case .gzip: count = gunzip(input, UnsafeMutableRawBufferPointer(output))
                }
            }
            initialized = min(max(0, count), size)
        }
        return count == size ? result : nil
    }

    private static func gunzip(
        _ input: UnsafeRawBufferPointer,
        _ output: UnsafeMutableRawBufferPointer
    ) -> Int {
        var stream = z_stream()
        let size = Int32(MemoryLayout<z_stream>.size)
        guard inflateInit2_(&stream, 15 + 16, ZLIB_VERSION, size) == Z_OK else { return -1 }
        defer { inflateEnd(&stream) }
        stream.next_in = UnsafeMutablePointer(
            mutating: input.baseAddress?.assumingMemoryBound(to: UInt8.self)
        )
        stream.avail_in = UInt32(input.count)
        stream.next_out = output.baseAddress?.assumingMemoryBound(to: UInt8.self)
        stream.avail_out = UInt32(output.count)
        return inflate(&stream, Z_FINISH) == Z_STREAM_END ? Int(stream.total_out) : -1
    }
}
