import ClusterInterface
import MetricsModel
import NIOHPACK
import Testing

@testable import ClusterTransport
@testable import NetworkFixtures

/// Complete calls between this version and peers of the next version or of an incompatible one.
@Suite(.timeLimit(.minutes(3))) struct NextVersionTests {
    @Test func `an ingester of the next version is written to and read`() async throws {
        let peer = PeerOfVersion(WireHeader.version + 1)
        try await peer.run { address in
            try await Loopback.withClient(of: address) { client in
                let batch = WriteBatch.steady(tenant: .anonymous, rows: 3)
                let answer = WriteAnswer(unknownRows: [2])
                try await #expect(client.write(batch) == answer)
                let request = SelectRequest.everything(of: .anonymous)
                try await #expect(client.labelNames(request) == ["a", "b"])
            }
        }
    }

    @Test func `a caller of the next version is answered`() async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            let batch = WriteBatch.steady(tenant: .anonymous, rows: 3)
            let push = NextVersion.form(of: PushMessage(sequence: 4, batch: batch).encoded())
            let replies = try await Caller.call(
                .write,
                push,
                version: "\(WireHeader.version + 1)",
                at: address
            )
            #expect(
                try replies.messages.map { try PushReply(decoding: $0) } == [
                    .answer(sequence: 4, WriteAnswer())
                ]
            )
            let select = SelectMessage(.everything(of: .anonymous)).encoded()
            let lists = try await Caller.call(
                .select,
                NextVersion.form(of: select),
                version: "\(WireHeader.version + 1)",
                at: address
            )
            #expect(lists.status == 0 && lists.messages.isEmpty)
            let pieces = try await Caller.call(
                .streamSeries,
                NextVersion.form(of: select),
                version: "\(WireHeader.version + 1)",
                at: address
            )
            let ends = try pieces.messages.map { try SeriesPieceMessage(decoding: $0).isLast }
            #expect(ends == [true])
        }
    }

    @Test func `an ingester two versions ahead fails writes and reads and is named`() async throws {
        let peer = PeerOfVersion(WireHeader.version + 2)
        try await peer.run { address in
            try await Loopback.withClient(of: address) { client in
                for call in [
                    { _ = try await client.write(.steady(tenant: .anonymous, rows: 1)) },
                    { _ = try await client.labelNames(.everything(of: .anonymous)) },
                ] as [() async throws -> Void] {
                    await #expect {
                        try await call()
                    } throws: { error in
                        let text = String(describing: error)
                        return text.contains("has version 3") && text.contains(address)
                    }
                }
            }
        }
    }

    @Test(arguments: ["3", "0", "none"])
    func `a caller of a version too far away is refused before it says anything`(
        version: String
    ) async throws {
        try await Loopback.withServer(FakeIngester()) { _, address in
            for method: IngesterMethod in [.write, .select, .streamSeries] {
                let answer = try await Caller.call(method, [], version: version, at: address)
                #expect(answer.status == CallError.Code.failedPrecondition.rawValue)
                #expect(answer.statusMessage.contains("has version \(version)"))
            }
        }
    }

    @Test func `a call that the ingester does not know is told, or done by another`() async throws {
        // The peer supports only the two calls that these tests need.
        let peer = PeerOfVersion(WireHeader.version)
        try await peer.run { address in
            try await Loopback.withClient(of: address) { client in
                let request = SelectRequest.everything(of: .anonymous)
                await #expect {
                    try await client.exemplars(request)
                } throws: { error in
                    guard case TransportError.notSupported(peer: address, _) = error else {
                        return false
                    }
                    return true
                }
                // The client falls back to counting label sets, which the peer can return.
                let counted = try await client.countedSeries(request)
                #expect(counted.map(\.columns.seriesCount) == [1])
            }
        }
    }
}

/// An ingester that uses the wire format of a given version and supports only a few calls.
private struct PeerOfVersion {
    let version: UInt8

    init(_ version: UInt8) { self.version = version }

    /// Serves this ingester while the body runs.
    func run(_ body: (_ address: String) async throws -> Void) async throws {
        let server = ForeignServer(
            headers: [ProtocolVersion.header: "\(version)"],
            methods: [
                .write: { bytes in
                    let sequence = try PushMessage(decoding: bytes).sequence
                    let answer = WriteAnswer(unknownRows: [2])
                    return [message(PushReply.answer(sequence: sequence, answer))]
                },
                .labelNames: { _ in [message(ListMessage(["a", "b"]))] },
                .series: { _ in [message(ListMessage([["a": "b"] as Labels]))] },
            ]
        )
        try await server.run(body)
    }

    /// A message as that version writes it.
    private func message(_ message: some WireMessage) -> [UInt8] {
        var bytes = message.encoded()
        if version > WireHeader.version {
            bytes = NextVersion.form(of: bytes)
            bytes[0] = version
        }
        return bytes
    }
}

/// A client that sends any given message and version header.
private enum Caller {
    static func call(
        _ method: IngesterMethod,
        _ message: [UInt8],
        version: String,
        at address: String
    ) async throws -> ForeignClient.Answer {
        let headers: HPACKHeaders = [ProtocolVersion.header: version]
        return try await ForeignClient.call(method.path, [message], headers, at: address)
    }
}
