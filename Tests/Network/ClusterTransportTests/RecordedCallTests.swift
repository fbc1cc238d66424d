import ChunkCoding
import ClusterInterface
import Foundation
import MetricsModel
import NIOCore
import NIOHPACK
import NIOPosix
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

/// Replays a recorded client against this version's server, and a recorded server against this version's client.
///
/// `Recorded/calls` has the traffic of processes that used the library grpc-swift: two writes, a successful read, a
/// failed read, and a streamed read.
@Suite(.timeLimit(.minutes(3))) struct RecordedCallTests {
    @Test func `a recorded client gets the answers that it got`() async throws {
        let recording = try Recording("writes-and-reads")
        try await Loopback.withServer(RecordedIngester()) { _, address in
            let port = try #require(Int(address.split(separator: ":")[1]))
            let connection = try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
                .connect(host: "127.0.0.1", port: port, channelInitializer: Self.configure)
            try await recording.play(.client, on: connection)
        }
    }

    @Test func `a recorded server is asked as it was, and its answers are understood`() async throws
    {
        let recording = try Recording("writes-and-reads")
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .bind(host: "127.0.0.1", port: 0, childChannelInitializer: Self.configure)
        let port = try #require(listener.channel.localAddress?.port)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                try await listener.executeThenClose { connections in
                    for try await connection in connections {
                        return try await recording.play(.server, on: connection)
                    }
                }
            }
            try await Loopback.withClient(of: "127.0.0.1:\(port)") { client in
                try await Self.makeCalls(client)
            }
            try await group.waitForAll()
        }
    }

    /// The calls of the recording, in its order.
    private static func makeCalls(_ client: RemoteIngesterClient) async throws {
        var batch = WriteBatch(tenant: .anonymous)
        for row in 0..<2 {
            batch.fingerprints.append(Fingerprint(high: UInt64(row), low: ~UInt64(row)))
            batch.keyEnds.append(0)
            batch.sampleEnds.append(UInt32(row) + 1)
            batch.timestamps.append(1_700_000_000_000 + Int64(row))
            batch.values.append(Double(row))
        }
        // The recorded server does not know outdated rings, so the client must not describe the second batch's ring.
        for ring in [nil, OutdatedRing(age: 60_000)] {
            batch.outdatedRing = ring
            try await #expect(client.write(batch) == WriteAnswer(unknownRows: [1]))
        }
        let range = TimeRange(start: 0, end: 2000)
        let request = SelectRequest(tenant: try TenantID("team"), matchers: [], range: range)
        try await #expect(client.select(request) == [RecordedIngester.series])
        await #expect(throws: IngesterError.notAcceptingReads(state: "JOINING")) {
            try await client.labelNames(request)
        }
        try await client.streamSeries(request) { piece in
            #expect(piece.labels(at: 0) == RecordedIngester.series.labels)
        }
    }

    @Sendable private static func configure(
        _ channel: any Channel
    ) -> EventLoopFuture<NIOAsyncChannel<ByteBuffer, ByteBuffer>> {
        channel.eventLoop.makeCompletedFuture {
            try NIOAsyncChannel(wrappingChannelSynchronously: channel)
        }
    }
}

/// The ingester that was recorded.
private struct RecordedIngester: IngesterClient {
    static let series = SelectedSeries(
        labels: ["a": "b"],
        chunks: [.encode([1000, 1015], [1, 2])]
    )

    func write(_ batch: WriteBatch) async throws -> WriteAnswer { WriteAnswer(unknownRows: [1]) }
    func select(_ request: SelectRequest) async throws -> [SelectedSeries] { [Self.series] }
    func series(_ request: SelectRequest) async throws -> [Labels] { [] }
    func labelNames(_ request: SelectRequest) async throws -> [String] {
        throw IngesterError.notAcceptingReads(state: "JOINING")
    }
    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] { [] }
    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] { [] }
    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] { [] }
}

/// What two processes have sent to each other, in the order of time.
private struct Recording: Sendable {
    enum Side: String {
        case client
        case server
    }

    private var steps: [(side: Side, bytes: [UInt8])] = []

    /// Reads a recording, in which a line `client` or `server` precedes the hexadecimal bytes that this side sent.
    init(_ name: String) throws {
        let path = URL(filePath: #filePath).deletingLastPathComponent()
            .appending(path: "Recorded/calls/\(name).txt")
        for line in try String(contentsOf: path, encoding: .utf8).split(separator: "\n") {
            if let side = Side(rawValue: String(line)) {
                steps.append((side, []))
            } else {
                let digits = Array(line)
                steps[steps.count - 1].bytes += try stride(from: 0, to: digits.count, by: 2).map {
                    try #require(UInt8(String(digits[$0...$0 + 1]), radix: 16))
                }
            }
        }
    }

    /// Sends what one side has sent, and compares what is received with what the other side has sent.
    func play(_ side: Side, on connection: NIOAsyncChannel<ByteBuffer, ByteBuffer>) async throws {
        try await connection.executeThenClose { inbound, outbound in
            var incoming = inbound.makeAsyncIterator()
            var expected = FrameLog()
            expected.addedToWrites = ["engram-withdrawals: 1", "engram-outdated-ring: 1"]
            var received = FrameLog()
            for step in steps {
                if step.side == side {
                    try await outbound.write(ByteBuffer(bytes: step.bytes))
                    continue
                }
                try expected.append(step.bytes)
                while received.size < expected.size, let bytes = try await incoming.next() {
                    try received.append(Array(bytes.readableBytesView))
                }
                #expect(received.streams == expected.streams)
            }
        }
    }
}

/// The content of one direction of an HTTP/2 connection.
private struct FrameLog {
    struct Stream: Equatable {
        /// The header blocks, each sorted, and without the values that change from run to run.
        var headers: [[String]] = []
        var data: [UInt8] = []
        var hasEnded = false
    }

    private(set) var streams: [UInt32: Stream] = [:]
    /// Measures progress as the total number of data bytes, header blocks and stream ends so far.
    private(set) var size = 0
    /// Headers to add to each write call, because today's client sends them but the recording lacks them.
    ///
    /// The recorded server ignores these headers.
    var addedToWrites: [String] = []
    private var rest: [UInt8] = []
    private var hasBegun = false
    private var decoder = HPACKDecoder(allocator: ByteBufferAllocator())

    private static let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8)

    mutating func append(_ bytes: [UInt8]) throws {
        rest += bytes
        if !hasBegun, rest.starts(with: Self.preface) { rest.removeFirst(Self.preface.count) }
        hasBegun = true
        while rest.count >= 9 {
            let length = rest[0..<3].reduce(0) { $0 << 8 | Int($1) }
            guard rest.count >= 9 + length else { return }
            let stream = rest[5..<9].reduce(0 as UInt32) { $0 << 8 | UInt32($1) }
            try append(type: rest[3], flags: rest[4], stream, Array(rest[9..<9 + length]))
            rest.removeFirst(9 + length)
        }
    }

    private mutating func append(
        type: UInt8,
        flags: UInt8,
        _ stream: UInt32,
        _ payload: [UInt8]
    ) throws {
        switch type {
        case 0:
            streams[stream, default: .init()].data += payload
            size += payload.count
        case 1:
            var bytes = ByteBuffer(bytes: payload)
            var headers = try decoder.decodeHeaders(from: &bytes).map { name, value, _ in
                [":authority", "grpc-timeout"].contains(name) ? name : "\(name): \(value)"
            }
            if headers.contains(":path: /engram.Ingester/Write") { headers += addedToWrites }
            streams[stream, default: .init()].headers.append(headers.sorted())
            size += 1
        default: return
        }
        if flags & 1 != 0 {
            streams[stream]?.hasEnded = true
            size += 1
        }
    }
}
