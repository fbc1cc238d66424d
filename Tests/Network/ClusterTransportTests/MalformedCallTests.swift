import ClusterInterface
import MetricsModel
import NIOHPACK
import Synchronization
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

/// What a server answers to bytes that our client would not send.
@Suite(.timeLimit(.minutes(3))) struct MalformedCallTests {
    static let methods: [IngesterMethod] = [.write, .select, .series, .labelNames, .labelValues]

    @Test(arguments: methods)
    func `garbage is answered with an error`(method: IngesterMethod) async throws {
        for bytes: [UInt8] in [[], [1], [1, 1], [UInt8](repeating: 0xff, count: 1000)] {
            let code = try await Self.call(method, with: [bytes])
            // The first byte is the version. Only the write stream has a separate error code for a wrong version.
            let isOtherVersion = method == .write && bytes.first == 0xff
            #expect(
                code == (isOtherVersion ? .unimplemented : .invalidArgument),
                "\(bytes): \(code as Any)"
            )
        }
    }

    @Test func `another version is refused on the stream`() async throws {
        var bytes = PushMessage(sequence: 1, batch: .steady(tenant: .anonymous, rows: 1)).encoded()
        bytes[0] = 9
        try await #expect(Self.call(.write, with: [bytes]) == .unimplemented)
    }

    @Test func `another version is refused by reads`() async throws {
        var bytes = SelectMessage(.everything(of: .anonymous)).encoded()
        bytes[0] = 9
        try await #expect(Self.call(.select, with: [bytes]) == .invalidArgument)
    }

    @Test func `a read has one message`() async throws {
        let bytes = SelectMessage(.everything(of: .anonymous)).encoded()
        try await #expect(
            Self.call(.select, with: [bytes, bytes]) == .invalidArgument
        )
        try await #expect(Self.call(.select, with: []) == .invalidArgument)
        try await #expect(Self.call(.select, with: [bytes]) == nil)
    }

    @Test func `the header names the tenant of the message`() async throws {
        let bytes = SelectMessage(.everything(of: try TenantID("a"))).encoded()
        let same: HPACKHeaders = ["x-scope-orgid": "a"]
        let other: HPACKHeaders = ["x-scope-orgid": "b"]
        try await #expect(Self.call(.select, with: [bytes], same) == nil)
        try await #expect(
            Self.call(.select, with: [bytes], other) == .invalidArgument
        )
    }

    @Test func `a damaged batch ends its stream and not the others`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            try await Loopback.withClient(of: address) { client in
                _ = try await client.write(.steady(tenant: .anonymous, rows: 1))
                let code = try await Self.call(
                    .write,
                    with: [[1, 1, 0, 0, 5]],
                    at: address
                )
                #expect(code == .invalidArgument)
                _ = try await client.write(.steady(tenant: .anonymous, rows: 1))
            }
        }
    }

    @Test(arguments: ["/engram.Ingester/Other", "/other.Ingester/Write", "nonsense"])
    func `a method that is none is refused`(path: String) async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let answer = try await ForeignClient.call(path, [[1]], at: address)
            #expect(answer.status == CallError.Code.unimplemented.rawValue)
            #expect(answer.headers.count == 1)
        }
    }

    @Test func `a request that is not gRPC is refused by a status of HTTP`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let headers: HPACKHeaders = ["content-type": "application/json"]
            let path = IngesterMethod.select.path
            let answer = try await ForeignClient.call(path, [[1]], headers, at: address)
            #expect(answer.headers.map { $0.first(name: ":status") } == ["415"])
        }
    }

    /// Sends messages to a new server.
    ///
    /// - Returns: The code of the error that came back, or nil for success.
    private static func call(
        _ method: IngesterMethod,
        with messages: [[UInt8]],
        _ headers: HPACKHeaders = [:]
    ) async throws -> CallError.Code? {
        let code = Mutex<CallError.Code?>(nil)
        try await Loopback.withServer(FakeIngester()) { _, address in
            let found = try await call(method, with: messages, headers, at: address)
            code.withLock { $0 = found }
        }
        return code.withLock { $0 }
    }

    private static func call(
        _ method: IngesterMethod,
        with messages: [[UInt8]],
        _ headers: HPACKHeaders = [:],
        at address: String
    ) async throws -> CallError.Code? {
        let answer = try await ForeignClient.call(method.path, messages, headers, at: address)
        let status = try #require(answer.status)
        return status == 0 ? nil : CallError.Code(rawValue: status) ?? .unknown
    }
}
