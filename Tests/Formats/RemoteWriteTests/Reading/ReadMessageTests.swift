import MetricsModel
import TestSupport
import Testing

@testable import RemoteWrite

@Suite struct ReadMessageTests {
    private static func decode(_ message: MessageWriter) throws -> ReadRequest {
        try SnappyBlock.compress(message.bytes).withUnsafeBytes { try ReadRequest(compressed: $0) }
    }

    private static func matcher(_ type: UInt64, _ name: String, _ value: String) -> [UInt8] {
        var matcher = MessageWriter()
        matcher.varint(1, type)
        matcher.bytes(2, name.utf8)
        matcher.bytes(3, value.utf8)
        return matcher.bytes
    }

    @Test func `queries are read with their matchers`() throws {
        var message = MessageWriter()
        message.message(1) { query in
            query.varint(1, UInt64(bitPattern: -5))
            query.varint(2, 1_700_000_000_000)
            query.bytes(3, Self.matcher(0, "__name__", "up"))
            query.bytes(3, Self.matcher(3, "job", "a|b"))
            // Hints.
            query.message(4) { $0.varint(1, 15_000) }
        }
        message.message(1) { $0.varint(2, 7) }
        message.bytes(2, [1, 0])
        let request = try Self.decode(message)
        #expect(request.queries.count == 2)
        #expect(request.queries[0].start == -5 && request.queries[0].end == 1_700_000_000_000)
        #expect(request.queries[0].matchers.map(\.name) == ["__name__", "job"])
        #expect(request.queries[0].matchers.map(\.operation) == [.equal, .notMatches])
        #expect(request.queries[1] == ReadRequest.Query(start: 0, end: 7))
        #expect(request.form == .streamedChunks)
    }

    @Test(
        arguments: [
            ([], .samples), ([0], .samples), ([1], .streamedChunks), ([9, 0, 1], .samples),
            ([9], nil),
        ] as [([UInt64], ReadRequest.Form?)]
    )
    func `the first accepted form that we know is used`(
        accepted: [UInt64],
        form: ReadRequest.Form?
    ) throws {
        var message = MessageWriter()
        for form in accepted { message.varint(2, form) }
        let request = try Self.decode(message)
        #expect(request.form == form)
    }

    @Test func `what cannot be read is refused with a reason`() {
        func reason(_ bytes: [UInt8]) -> String {
            do {
                _ = try bytes.withUnsafeBytes { try ReadRequest(compressed: $0) }
                return "none"
            } catch {
                return "\(error)"
            }
        }
        func reason(ofMatcher matcher: [UInt8]) -> String {
            var message = MessageWriter()
            message.message(1) { $0.bytes(3, matcher) }
            return reason(SnappyBlock.compress(message.bytes))
        }
        #expect(reason([]) == "snappy block has no valid length")
        #expect(reason(SnappyBlock.compress([0x0a, 9])).hasPrefix("field has 9 bytes"))
        #expect(reason(SnappyBlock.beginning(of: 5 << 20)).contains("limit 4194304"))
        #expect(reason(ofMatcher: Self.matcher(4, "a", "b")) == "unknown type of matcher: 4")
        #expect(
            reason(ofMatcher: Self.matcher(2, "a", "(")).hasPrefix("matcher of the label \"a\"")
        )
    }

    @Test func `the checksum is CRC-32C`() {
        #expect(CRC32C.checksum(of: Array("123456789".utf8)) == 0xe306_9283)
        #expect(CRC32C.checksum(of: []) == 0)
    }

    @Test func `parts that are compressed one by one form one block`() throws {
        var generator = SeededGenerator(seed: 1)
        let parts: [[UInt8]] = [1, 70, 200_000, 3, 127, 128].map { size in
            (0..<size).map { $0 % 3 == 0 ? UInt8.random(in: 0...255, using: &generator) : 7 }
        }
        let whole = parts.flatMap(\.self)
        let block = SnappyBlock.beginning(of: whole.count) + parts.flatMap(SnappyBlock.part)
        var buffer = ReusableBuffer()
        try block.withUnsafeBytes {
            try SnappyBlock.decompress($0, limit: whole.count, into: &buffer)
        }
        #expect(Array(buffer.bytes) == whole)
    }

    @Test func `a series is written as remote write sends it`() throws {
        let labels: Labels = ["__name__": "latency", "job": "a"]
        let histogram = Histogram(
            schema: 3,
            resetHint: .gauge,
            zeroThreshold: 0.5,
            zeroCount: 2,
            count: 14,
            sum: -2.5,
            positive: .init(indexes: [-2, -1, 3], counts: [3, 2, 6]),
            negative: .init(indexes: [1], counts: [1])
        )
        let samples = SampleColumns(
            timestamps: [-1, 1_700_000_000_000],
            values: [0.5, .infinity],
            histograms: HistogramColumns(timestamps: [5], values: [histogram])
        )
        // Remote read and remote write encode a series in the same way, so the remote write reader can decode it.
        var decoded = DecodedSeries()
        try SnappyBlock.compress(RemoteReadMessages.series(labels, samples)).withUnsafeBytes {
            try RemoteWriteReader(.one).read($0, limits: WriteRequestLimits(), into: &decoded)
        }
        #expect(decoded.rows.count == 1)
        #expect(decoded.withKey(ofRow: 0) { Array($0) } == labels.key)
        #expect(decoded.timestamps == samples.timestamps)
        #expect(decoded.values == samples.values)
        #expect(decoded.histograms.map { try? $0.content.get() } == [histogram])
    }
}
