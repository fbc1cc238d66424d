import Glibc
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import NIOCore
import Synchronization
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import PrometheusAPI

@Suite struct AnswerSpoolTests {
    /// Collects what a body writes.
    private struct Collector: ResponseBodyWriter {
        let parts: SharedParts

        mutating func write(_ buffer: ByteBuffer) async throws {
            parts.list.withLock { $0.append(buffer) }
        }

        consuming func finish(_ trailingHeaders: HTTPFields?) async throws {}
    }

    private final class SharedParts: Sendable {
        let list = Mutex<[ByteBuffer]>([])
    }

    private static func parts(of body: ResponseBody) async throws -> [ByteBuffer] {
        let parts = SharedParts()
        try await body.write(Collector(parts: parts))
        return parts.list.withLock { $0 }
    }

    private static func bytes(_ size: Int, seed: UInt64 = 1) -> [UInt8] {
        var generator = SeededGenerator(seed: seed)
        return generator.bytes(count: size)
    }

    @Test(arguments: [
        [], [10], [1 << 20], [1 << 20, 1], [700_000, 700_000, 700_000], [3_000_000],
    ])
    func `all bytes come back in small parts, with what is inserted`(sizes: [Int]) async throws {
        var spool = AnswerSpool(in: ["/nonexistent", "/tmp"], RequestMemory())
        for (number, size) in sizes.enumerated() {
            try spool.append(Self.bytes(size, seed: UInt64(number)))
        }
        let all = sizes.enumerated().flatMap { Self.bytes($1, seed: UInt64($0)) }
        #expect(spool.count == all.count)
        let middle = all.count / 2
        let body = spool.body(
            inserting: [(0, [1]), (0, [2]), (middle, [3]), (all.count, [4])],
            to: nil
        )
        #expect(body.contentLength == all.count + 4)
        let parts = try await Self.parts(of: body)
        #expect(parts.allSatisfy { $0.readableBytes <= AnswerSpool.memorySize })
        let expected = [1, 2] + all[..<middle] + [3] + all[middle...] + [4]
        let whole = parts.reduce(into: ByteBuffer()) { $0.writeImmutableBuffer($1) }
        #expect(whole == ByteBuffer(bytes: expected))
    }

    @Test func `without a directory, long answers are an error`() throws {
        var spool = AnswerSpool(in: ["/nonexistent"], RequestMemory())
        try spool.append(Self.bytes(100))
        #expect(throws: SpoolFile.Failure.self) {
            try spool.append([UInt8](repeating: 0, count: AnswerSpool.memorySize))
        }
    }
}

/// Clients that ask for long answers and do not take them.
@Suite(.timeLimit(.minutes(5))) struct SlowClientTests {
    /// Whether this process has a file of this size open.
    private static func hasFile(of size: Int) -> Bool {
        (Int32(0)..<4096).contains { descriptor in
            var status = stat()
            return fstat(descriptor, &status) == 0 && Int(status.st_size) == size
        }
    }

    private static func get(_ seconds: Int) -> String {
        "GET /api/v1/query?query=vector(1.2345678)%5B\(seconds)s:1s%5D HTTP/1.1\r\nHost: x\r\n\r\n"
    }

    /// The answer has 12 MB, which is more than a connection buffers.
    @Test func `their answers wait in files, as long as they do not read`() async throws {
        try await LoopbackServer.run { server in
            try await server.connect(receiveBuffer: 4096) { connection in
                try await connection.send(Self.get(500_000))
                let start = try await connection.receive(until: "\r\n\r\n")
                let size = try #require(ReceivedAnswer(text: start).length)
                // These requests give the server enough time to copy the whole answer into memory. It must keep the
                // answer in the file instead.
                try await server.connect { other in
                    for _ in 0..<100 {
                        try await other.send(Self.get(1))
                        _ = try await other.receive(until: "]]}]}}")
                    }
                }
                #expect(Self.hasFile(of: size))
            }
        }
    }
}
