import ChunkCoding
import ClusterInterface
import HTTPTypes
import HummingbirdTesting
import MetricsModel
import NIOCore
import RemoteWrite
import Testing

@testable import PrometheusAPI

/// Remote read as a Prometheus with `remote_read` sends it.
@Suite struct RemoteReadRouteTests {
    private static let now = TestNode.now

    private struct Query {
        var name: String
        var start = now - 60_000
        var end = now
        var hints: (start: Int64, end: Int64)?
    }

    private static func request(_ queries: [Query], _ forms: [UInt64] = []) -> ByteBuffer {
        var message = MessageWriter()
        for query in queries {
            message.message(1) {
                $0.varint(1, UInt64(query.start))
                $0.varint(2, UInt64(query.end))
                $0.message(3) { matcher in
                    matcher.varint(1, 2)
                    matcher.bytes(2, "__name__".utf8)
                    matcher.bytes(3, query.name.utf8)
                }
                guard let hints = query.hints else { return }
                $0.message(4) {
                    $0.bytes(2, "rate".utf8)
                    $0.varint(3, UInt64(hints.start))
                    $0.varint(4, UInt64(hints.end))
                }
            }
        }
        for form in forms { message.varint(2, form) }
        return ByteBuffer(bytes: SnappyBlock.compress(message.bytes))
    }

    private static func samples(_ count: Int64, every step: Int64 = 1000) -> [(Int64, Double)] {
        (0..<count).map { (now - (count - 1 - $0) * step, Double($0)) }
    }

    private static let series: [(Labels, [(Int64, Double)])] = [
        (["__name__": "up", "job": "b"], samples(3)), (["__name__": "up", "job": "a"], samples(2)),
        (["__name__": "down"], samples(1)), (["__name__": "long"], samples(250)),
        (["__name__": "old"], [(now - 60_001, 1)]),
    ]

    private func answer(
        _ queries: [Query],
        _ forms: [UInt64] = [],
        node: TestNode = TestNode(),
        tenant: String = "a",
        _ check: @Sendable @escaping (Int, HTTPFields, [UInt8]) throws -> Void
    ) async throws {
        try await node.serve(authentication: .header) { client async throws in
            for tenant in ["a", "b"] {
                #expect(try await client.push(Self.series, tenant: tenant).status == 204)
            }
            let name = try #require(HTTPField.Name("X-Scope-OrgID"))
            for prefix in QueryAPI.prefixes {
                let response = try await client.execute(
                    "\(prefix)/read",
                    .post,
                    [name: tenant, .contentType: "application/x-protobuf"],
                    Self.request(queries, forms)
                )
                let body = response.body.map { Array($0.readableBytesView) } ?? []
                try check(response.status.code, response.headers, body)
            }
        }
    }

    /// Returns the series of each query in a remote-read response.
    ///
    /// The result of each query is encoded like a remote-write request, so it is decoded as one.
    private static func results(_ body: [UInt8]) throws -> [[String]] {
        var message = ReusableBuffer()
        try body.withUnsafeBytes {
            try SnappyBlock.decompress($0, limit: 1 << 20, into: &message)
        }
        var rest = Array(message.bytes)[...]
        var results: [[String]] = []
        while !rest.isEmpty {
            #expect(rest.removeFirst() == 0x0a)
            let size = varint(&rest)
            results.append(try series(Array(rest.prefix(size))))
            rest = rest.dropFirst(size)
        }
        return results
    }

    private static func varint(_ bytes: inout ArraySlice<UInt8>) -> Int {
        var (value, shift) = (0, 0)
        while let byte = bytes.popFirst() {
            value |= Int(byte & 0x7f) << shift
            shift += 7
            if byte < 0x80 { break }
        }
        return value
    }

    private static func series(_ result: [UInt8]) throws -> [String] {
        var decoded = DecodedSeries()
        try SnappyBlock.compress(result).withUnsafeBytes {
            try RemoteWriteReader(.one).read($0, limits: WriteRequestLimits(), into: &decoded)
        }
        return decoded.rows.indices.map { row in
            let labels = Labels(unchecked: decoded.withKey(ofRow: row) { Array($0) })
            let range = decoded.sampleRange(ofRow: row)
            let times = range.map { decoded.timestamps[$0] - now }
            return "\(labels.name) \(labels.value(of: "job") ?? "-") \(times)"
        }
    }

    @Test func `each query has its series with their samples, sorted by labels`() async throws {
        try await answer([Query(name: "up|old"), Query(name: "none"), Query(name: "down")]) {
            status,
            headers,
            body throws in
            #expect(status == 200)
            #expect(headers[.contentEncoding] == "snappy")
            #expect(headers[.contentType] == "application/x-protobuf")
            #expect(headers[.contentLength] == String(body.count))
            #expect(
                try Self.results(body) == [
                    ["up a [-1000, 0]", "up b [-2000, -1000, 0]"], [], ["down - [0]"],
                ]
            )
        }
    }

    @Test func `both ends of the range are included, and no sample outside of it`() async throws {
        let query = Query(name: "up", start: Self.now - 2000, end: Self.now - 1000)
        try await answer([query]) { _, _, body throws in
            #expect(try Self.results(body) == [["up a [-1000]", "up b [-2000, -1000]"]])
        }
    }

    @Test func `hints narrow the range, also for the limit on its length`() async throws {
        var limits = TenantLimits()
        limits.maxQueryLengthMilliseconds = 60_000
        let queries = [
            Query(name: "long", start: 0, hints: (Self.now - 2000, Self.now - 1000)),
            Query(name: "long", start: Self.now - 1000, hints: (0, 0)),
            Query(name: "long", start: Self.now - 1000, hints: (1, .max)),
        ]
        try await answer(queries, node: TestNode(limits: LimitsTable(defaults: limits))) {
            _,
            _,
            body throws in
            #expect(
                try Self.results(body) == [
                    ["long - [-2000, -1000]"], ["long - [-1000, 0]"], ["long - [-1000, 0]"],
                ]
            )
        }
    }

    @Test func `several tenants are read at once`() async throws {
        try await answer([Query(name: "down")], tenant: "a|b") { _, _, body throws in
            #expect(try Self.results(body) == [["down - [0]", "down - [0]"]])
        }
    }

    @Test func `a client that accepts chunks gets a message for each series`() async throws {
        let queries = [Query(name: "up"), Query(name: "long", start: 0)]
        try await answer(queries, [1, 0]) { _, headers, body throws in
            #expect(
                headers[.contentType]
                    == "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse"
            )
            let expected = [(1, 0), (0, 0), (3, 1)].flatMap { index, query -> [UInt8] in
                let (labels, samples) = Self.series[index]
                let columns = SampleColumns(
                    timestamps: samples.map(\.0),
                    values: samples.map(\.1)
                )
                let chunks = PrometheusChunk.chunks(of: columns).map {
                    RemoteReadMessages.Chunk(
                        minTime: $0.minTime,
                        maxTime: $0.maxTime,
                        encoding: 1,
                        bytes: $0.bytes
                    )
                }
                return RemoteReadMessages.frame(labels, chunks, query: query)
            }
            #expect(body == expected)
            // The frame has its length and its checksum in front.
            var rest = body[...]
            let size = Self.varint(&rest)
            let checksum = rest.prefix(4).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
            #expect(CRC32C.checksum(of: Array(rest.dropFirst(4).prefix(size))) == checksum)
        }
    }

    @Test func `limits of the tenant hold`() async throws {
        for (change, reason) in [
            ({ $0.maxFetchedSeriesPerQuery = 1 }, "max_fetched_series_per_query"),
            ({ $0.maxQueryLengthMilliseconds = 1000 }, "max_query_length"),
            ({ $0.maxQueryResponseSize = 20 }, "max_query_response_size"),
        ] as [((inout TenantLimits) -> Void, String)] {
            var limits = TenantLimits()
            change(&limits)
            let node = TestNode(limits: LimitsTable(defaults: limits))
            try await answer([Query(name: "up")], node: node) { status, _, body in
                let text = String(decoding: body, as: UTF8.self)
                #expect(status == 422 && text.contains(reason), "\(text)")
            }
        }
    }

    @Test func `the limit for responses counts samples before compression`() async throws {
        var long = Query(name: "long")
        long.start = 0
        try await answer([long]) { status, _, body in #expect(status == 200 && body.count < 4000) }
        var limits = TenantLimits()
        limits.maxQueryResponseSize = 4000
        let node = TestNode(limits: LimitsTable(defaults: limits))
        try await answer([long], node: node) { status, _, _ in #expect(status == 422) }
    }

    @Test func `what cannot be read or answered is refused with a text`() async throws {
        try await answer([], [7]) { status, _, body in
            #expect(status == 400)
            #expect(String(decoding: body, as: UTF8.self).contains("STREAMED_XOR_CHUNKS"))
        }
        try await TestNode().serve { client async throws in
            let answer = try await client.send(.post, "/api/v1/read", body: ByteBuffer(string: "x"))
            #expect(answer.status == 400 && !answer.body.hasPrefix("{"))
        }
    }
}
