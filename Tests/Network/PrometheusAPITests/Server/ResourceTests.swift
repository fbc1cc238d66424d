import ClusterInterface
import HTTPTypes
import Hummingbird
import MetricsModel
import NIOCore
import Querying
import Testing

@testable import PrometheusAPI
@testable import Scheduling

/// The resource accounting that the server applies to every route automatically.
@Suite struct ResourceTests {
    private let ledger = MemoryLedger()

    /// Serves a route that does no memory accounting of its own.
    ///
    /// The response has as many bytes as the parameter `size` says, or else as many as the request's body.
    private func serve(_ body: @Sendable @escaping (Client) async throws -> Void) async throws {
        let route = Route([.post], ["/r"], for: .tenant, "Answers.", answers: [:]) {
            request,
            context in
            let form = try await context.memory.body(of: request, limit: .max)
            let size = request.uri.queryParameters["size"].flatMap { Int($0) }
            let bytes = ByteBuffer(repeating: 120, count: size ?? form?.readableBytes ?? 0)
            return Response(status: .ok, body: ResponseBody(byteBuffer: bytes))
        }
        try await Client.serve(
            [route] + MemoryAPI(ledger: ledger).routes,
            resources: TenantResources(ledger: ledger),
            body
        )
    }

    @Test func `a body, a response and its file are charged until the client has read them`()
        async throws
    {
        try await serve { client async throws in
            let form = String(repeating: "x", count: 100_000)
            #expect(try await client.post("/r", form).body == form)
            #expect(ledger.peak(of: .requests) >= 100_000 && ledger.peak(of: .responses) >= 100_000)
            #expect(ledger.peak(of: .spool) == 0)
            #expect(try await client.post("/r?size=3000000").body.utf8.count == 3_000_000)
            #expect(ledger.peak(of: .spool) >= 3_000_000)
        }
        #expect(ledger.size(of: nil) == 0 && ledger.size(of: .spool) == 0)
    }

    @Test(arguments: [(MemoryUse.requests, ""), (.responses, ""), (.spool, "?size=3000000")])
    func `a tenant that holds all of a use is refused, and is told why`(
        use: MemoryUse,
        query: String
    ) async throws {
        ledger.setLimit(4_000_000, for: use)
        let held = ledger.claim(of: .anonymous, for: use)
        try held.take(3_990_000)
        try await serve { client async throws in
            let answer = try await client.post("/r" + query, String(repeating: "x", count: 100_000))
            #expect(answer.status == 429, "\(answer.body)")
            #expect(answer.body.contains("this tenant holds 3990000 bytes for \(use.text)"))
        }
        extendLifetime(held)
    }

    @Test func `one response cannot exceed the limit for responses on disk`() async throws {
        ledger.setLimit(2_000_000, for: .spool)
        try await serve { client async throws in
            let answer = try await client.post("/r?size=3000000", "")
            #expect(answer.status == 422 && answer.body.contains("responses on disk"))
        }
        #expect(ledger.peak(of: .spool) <= 2_000_000 && ledger.size(of: .spool) == 0)
    }

    @Test(arguments: [("x", 200), ("é", 200), ("<", 422)])
    func `escapes are charged, and a response that they do not fit is refused whole`(
        letter: String,
        status: Int
    ) async throws {
        ledger.setLimit(300_000, for: .queries)
        let route = Route([.get], ["/r"], for: .tenant, "Answers.", answers: [:]) { _, _ in
            var json = JSONBuffer()
            json.list(0..<200) { json, _ in json.string(String(repeating: letter, count: 1000)) }
            #expect(json.bytes.readableBytes < 700_000)
            return .json(json)
        }
        try await Client.serve([route], resources: TenantResources(ledger: ledger)) {
            client async throws in
            #expect(try await client.get("/r").status == status)
        }
    }

    @Test(arguments: ["escapes", "strings", "labels", "numbers", "points"])
    func `a response that does not fit into a buffer is refused whole`(content: String) async throws
    {
        let route = Route([.get], ["/r"], for: .tenant, "Answers.", answers: [:]) { _, _ in
            var json = JSONBuffer()
            json.maximumSize = 10_000
            json.list(0..<5000) { json, _ in
                switch content {
                case "escapes": json.string("<<")
                case "strings": json.string("xx")
                case "labels": json.labels(Labels([("a", "b")]))
                case "numbers": json.value(100)
                default: json.points([1, 2], [3, 4])
                }
                #expect(json.bytes.readableBytes < 10_100)
            }
            return .json(json)
        }
        try await Client.serve([route], resources: TenantResources(ledger: ledger)) {
            client async throws in
            let answer = try await client.get("/r")
            #expect(answer.status == 422 && answer.body.contains("more than 10000 bytes"))
        }
    }

    @Test func `an estimate above 4 GiB is not allocated`() throws {
        var json = JSONBuffer(capacity: 5 << 30)
        json.raw("[]")
        #expect(String(buffer: try json.completeBytes()) == "[]")
    }

    @Test func `operators see who holds the memory, the largest tenant first`() async throws {
        ledger.add(5, of: .anonymous, for: .caches)
        ledger.add(7, of: try TenantID("b"), for: .rules)
        ledger.add(9, of: try TenantID("b"), for: .spool)
        try await serve { client async throws in
            #expect(
                try await client.get("/api/v1/tenants/memory").body == """
                    {"status":"success","data":[{"tenant":"b","bytes":7,"uses":{"rules":7,"spool":9}},\
                    {"tenant":"anonymous","bytes":5,"uses":{"caches":5}}]}
                    """
            )
        }
    }

    @Test func `finished texts count once, and leave room for other tenants`() throws {
        ledger.setLimit(1000, for: .queries)
        let requests = (0..<3).map { _ in RequestMemory(in: ledger) }
        #expect(requests[0].takeForText(800))
        try requests[0].keepText(900)
        try requests[1].keepText(200)
        #expect(throws: MemoryShortage.self) { try requests[2].keepText(200) }
        #expect(ledger.size(of: .queries) == 1100)
        try RequestMemory(of: TenantID("neighbour"), in: ledger).take(100, for: .queries)
        extendLifetime(requests)
    }
}
