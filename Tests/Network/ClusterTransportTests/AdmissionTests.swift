import ClusterInterface
import ClusterTransport
import MetricsModel
import Testing

@testable import NetworkFixtures

@Suite(.timeLimit(.minutes(3))) struct AdmissionTests {
    /// Refuses reads that begin before the time 100, like an ingester that has lost the earlier samples.
    private struct Admission: CallAdmission {
        var identity = IngesterIdentity(cluster: "one", instance: "ingester é", logID: "1")

        func admit(_ request: SelectRequest) throws(IngesterError) {
            guard request.range.start >= 100 else { throw .notAcceptingReads(state: "new") }
        }
    }

    private func request(from start: Int64 = 100) -> SelectRequest {
        SelectRequest(tenant: .anonymous, matchers: [], range: TimeRange(start: start, end: 200))
    }

    private func withClient(
        for identity: IngesterIdentity?,
        _ admission: Admission = Admission(),
        _ body: (RemoteIngesterClient) async throws -> Void
    ) async throws {
        try await Loopback.withServer(FakeIngester(), admission: admission) { _, address in
            try await Loopback.withClient(of: address, identity: identity, body)
        }
    }

    @Test(arguments: [
        Admission().identity,
        IngesterIdentity(cluster: "one", instance: "ingester é", logID: ""),
        nil,
    ])
    func `calls for this ingester, and those of earlier versions, are answered`(
        identity: IngesterIdentity?
    ) async throws {
        try await withClient(for: identity) { client in
            _ = try await client.write(.steady(tenant: .anonymous, rows: 1))
            _ = try await client.series(request())
            await #expect(throws: IngesterError.notAcceptingReads(state: "new")) {
                try await client.series(request(from: 99))
            }
        }
    }

    @Test(arguments: [
        (IngesterIdentity(cluster: "one", instance: "b", logID: "1"), "not \"b\""),
        (IngesterIdentity(cluster: "two", instance: "ingester é", logID: "1"), "another cluster"),
        (IngesterIdentity(cluster: "one", instance: "ingester é", logID: "2"), "another log"),
    ])
    func `calls for another ingester are refused`(
        identity: IngesterIdentity,
        cause: String
    )
        async throws
    {
        try await withClient(for: identity) { client in
            let write = await #expect(throws: TransportError.self) {
                try await client.write(.steady(tenant: .anonymous, rows: 1))
            }
            let read = await #expect(throws: TransportError.self) {
                try await client.series(request())
            }
            for error in [write, read] { #expect(error?.description.contains(cause) == true) }
        }
    }

    @Test func `an ingester that has not registered yet answers only reads`() async throws {
        var admission = Admission()
        admission.identity.cluster = ""
        try await withClient(for: Admission().identity, admission) { client in
            _ = try await client.series(request())
            await #expect(throws: TransportError.self) {
                try await client.write(.steady(tenant: .anonymous, rows: 1))
            }
        }
    }
}
