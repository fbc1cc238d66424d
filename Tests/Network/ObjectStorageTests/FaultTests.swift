import ClusterInterface
import Telemetry
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

@Suite(.timeLimit(.minutes(2))) struct FaultTests {
    typealias Reply = ScriptedServer.Reply

    private static let abcd = Array("abcd".utf8)
    private static let rangeHead = Reply.head(206, size: 4, ["Content-Range: bytes 0-3/10"])

    @Test(arguments: [
        (Reply.error(500, "InternalError"), ObjectStoreError.Kind.unavailable, "InternalError"),
        (.answer(502, "<html><hr>Bad Gateway</html>"), .unavailable, "status 502"),
        (.answer(503), .unavailable, "status 503"),
        (.error(400, "RequestTimeout"), .unavailable, "RequestTimeout"),
        (.error(503, "SlowDown", "Reduce your rate"), .throttled, "SlowDown: Reduce your rate"),
        (.answer(429), .throttled, "status 429"),
        (.error(400, "ThrottlingException"), .throttled, "ThrottlingException"),
        (.answer(520), .unavailable, "status 520"),
        (.reset, .unavailable, "the connection to http://127.0.0.1"),
        (.cut(""), .unavailable, "the connection to"),
        (.cut("not HTTP\r\n\r\n"), .unavailable, "the connection to"),
        (.cut(rangeHead + "ab"), .unavailable, "the connection to"),
        (.cut(Reply.head(400, size: 99) + "<Error>"), .refused, "status 400"),
        (.answer(206, "ab", "Content-Range: bytes 0-3/10"), .unavailable, "the 4 bytes"),
        (.answer(206, "abcde", "Content-Range: bytes 0-3/10"), .unavailable, "the 4 bytes"),
    ])
    func `a fault is tried three times, and then named`(
        fault: Reply,
        kind: ObjectStoreError.Kind,
        words: String
    ) async throws {
        let server = try ScriptedServer(fault, fault, .range, fault)
        let client = try TestClient(endpoint: server.url)
        #expect(try await client.read() == Self.abcd)
        let text = await expectError(kind, saying: words) { try await client.read() }
        #expect(text.contains("s3://blocks/engram") && text.contains("read engram/key"))
        #expect(server.requests.count == 6)
    }

    @Test(arguments: [
        (Reply.error(403, "AccessDenied"), ObjectStoreError.Kind.refused, "AccessDenied"),
        (.error(403, "InvalidObjectState"), .refused, "InvalidObjectState"),
        (.error(403, "ExpiredToken"), .refused, "ExpiredToken"),
        (.error(403, "RequestTimeTooSkewed"), .refused, "the clock of this machine"),
        (.error(404, "NoSuchKey"), .missing, "NoSuchKey"),
        (.answer(404, "no route"), .refused, "check objects.endpoint"),
        (.answer(301, "", "x-amz-bucket-region: eu-north-1"), .refused, "region eu-north-1"),
        (.answer(302, "", "Location: /login"), .refused, "check objects.endpoint"),
        (.answer(200, "abcdefghij", "ETag: 1"), .refused, "must support ranges"),
        (.answer(200, "ab", "ETag: 1"), .missing, "it has 2 bytes"),
        (.answer(200, "page"), .refused, "names no range"),
        (.answer(206, "abcd"), .refused, "names no range"),
        (.answer(206, "bcde", "Content-Range: bytes 1-4/10"), .refused, "1..<5 instead of 0..<4"),
        (.answer(206, "ab", "Content-Range: bytes 0-1/*"), .refused, "0..<2 instead"),
        (.answer(206, "abcd", "Content-Range: bytes 3-0/10"), .refused, "names no range"),
        (.answer(206, "abcd", "Content-Range: bytes 0-\(Int.max)/1"), .refused, "names no range"),
    ])
    func `what a retry cannot change fails at once`(
        reply: Reply,
        kind: ObjectStoreError.Kind,
        words: String
    ) async throws {
        let server = try ScriptedServer(reply)
        let client = try TestClient(endpoint: server.url)
        await expectError(kind, saying: words) { try await client.read() }
        #expect(server.requests.count == 1)
    }

    @Test func `a range that is the whole object may come with status 200`() async throws {
        let server = try ScriptedServer(.answer(200, "abcd", "ETag: 1"))
        #expect(try await TestClient(endpoint: server.url).read() == Self.abcd)
    }

    @Test func `status 200 alone does not mean stored, deleted or empty`() async throws {
        let server = try ScriptedServer(.error(200, "InternalError"), .stored)
        let client = try TestClient(endpoint: server.url)
        try await client.store.put(Self.abcd, as: "key")
        #expect(server.requests.map(\.body) == ["abcd", "abcd"])

        server.reply(.answer(200, "<html><body>Sign in</body></html>", "Content-Type: text/html"))
        await expectError(.refused, saying: "objects.endpoint") {
            try await client.store.put([1], as: "key")
        }
        await expectError(.refused, saying: "objects.endpoint") {
            try await client.store.delete(["key"])
        }
        await expectError(.unavailable, saying: "objects.endpoint") {
            _ = try await client.listAll()
        }
    }

    @Test(arguments: [
        ("<Contents><Key>engram/a</Key>", ObjectStoreError.Kind.unavailable),
        ("<Contents><Key>other/a</Key><Size>1</Size></Contents>", .unavailable),
        ("<Contents><Key>engram/a</Key><Size>-1</Size></Contents>", .unavailable),
        ("<IsTruncated>true</IsTruncated><NextMarker>a</NextMarker>", .refused),
        (
            "<IsTruncated>true</IsTruncated><NextContinuationToken>1</NextContinuationToken>",
            .refused
        ),
    ])
    func `a list that is damaged or does not continue is an error`(
        content: String,
        kind: ObjectStoreError.Kind
    ) async throws {
        let server = try ScriptedServer(
            .answer(200, "<ListBucketResult>\(content)</ListBucketResult>")
        )
        let client = try TestClient(endpoint: server.url)
        await expectError(kind) { _ = try await client.listAll() }
    }

    @Test func `a list that is too large is not read to its end`() async throws {
        let server = try ScriptedServer(
            .raw(Reply.head(200, size: 1 << 40) + String(repeating: " ", count: 5 << 20))
        )
        let client = try TestClient(endpoint: server.url)
        await expectError(.unavailable, saying: "not a list") { _ = try await client.listAll() }
    }

    @Test func `a large upload is sent again whole, or tells why it is refused`() async throws {
        let text = String(repeating: "0123456", count: 400_000)
        let server = try ScriptedServer(.early(""), .stored)
        let client = try TestClient(endpoint: server.url)
        try await client.store.put(Array(text.utf8), as: "key")
        let isWhole = server.requests.map(\.body) == [text]
        #expect(isWhole)

        let refusal = "<Error><Code>AccessDenied</Code></Error>"
        server.reply(.early(""), .early(Reply.head(403, size: refusal.count) + refusal))
        await expectError(.refused, saying: "AccessDenied") {
            try await client.store.put([UInt8](repeating: 0, count: 16 << 20), as: "key")
        }
    }

    @Test func `a list without encoding is taken as it is, without the folder`() async throws {
        let entries = ["engram/", "engram/a+%41&amp;"]
            .map { "<Contents><Key>\($0)</Key><Size>3</Size></Contents>" }.joined()
        let server = try ScriptedServer(
            .answer(200, "<ListBucketResult>\(entries)</ListBucketResult>")
        )
        #expect(
            try await TestClient(endpoint: server.url).listAll() == [.init(key: "a+%41&", size: 3)]
        )
    }

    @Test func `waits double, and follow Retry-After up to a bound`() async throws {
        let server = try ScriptedServer(
            .answer(500),
            .answer(500),
            .range,
            .answer(429),
            .answer(429),
            .range,
            .answer(503, "", "Retry-After: 7"),
            .answer(429, "", "Retry-After: 4000000000"),
            .range
        )
        let client = try TestClient(endpoint: server.url)
        for _ in 0..<3 { try await client.read() }
        #expect(client.clock.waits.map(\.milliseconds) == [50, 100, 1000, 2000, 7000, 20_000])
        // Each attempt is signed anew.
        #expect(Set(server.requests.suffix(3).map { $0.headers["x-amz-date"] }).count == 3)
    }

    @Test func `a connection to a server that keeps failing is given up`() async throws {
        let server = try ScriptedServer(.answer(500), .answer(500), .range)
        try await TestClient(endpoint: server.url).read()
        #expect(server.connections >= 2)
    }

    @Test func `a redirect is followed within the service, and signed anew`() async throws {
        let target = try ScriptedServer(.stored)
        let server = try ScriptedServer(
            .answer(307, "", "Location: \(target.url)/blocks/engram/a%20b")
        )
        let client = try TestClient(endpoint: server.url)
        try await client.store.put(Self.abcd, as: "a b")
        let request = try #require(target.requests.first)
        #expect(request.line == "PUT /blocks/engram/a%20b" && request.body == "abcd")
        #expect(request.headers["host"] == "127.0.0.1:\(target.port)")
        #expect(request.headers["authorization"] != server.requests[0].headers["authorization"])

        for origin in ["http://localhost:\(target.port)", "https://127.0.0.1:\(target.port)", ""] {
            server.reply(.answer(307, "", "Location: \(origin)/blocks/engram/key"))
            await expectError(.refused, saying: "another service") { try await client.read() }
        }
        #expect(target.connections == 1)

        server.reply(.answer(307, "", "Location: \(server.url)/blocks/engram/key"))
        await expectError(.refused, saying: "status 307") { try await client.read() }
    }

    @Test func `an error is one short line without secrets`() async throws {
        let message = "bad\n\(ThrowawayS3.secretAccessKey) " + String(repeating: "x", count: 5000)
        let server = try ScriptedServer(.error(403, "AccessDenied", message))
        let client = try TestClient(endpoint: server.url)
        let text = await expectError(.refused, saying: "bad *** x") { try await client.read() }
        #expect(text.count < 600)
        #expect(!client.log.text.contains(ThrowawayS3.secretAccessKey))
    }

    @Test(arguments: ["", "/", "..", "a/../../b", "./a", String(repeating: "k", count: 1018)])
    func `a key that could name something else is never sent`(key: String) async throws {
        let server = try ScriptedServer(.answer(204))
        let client = try TestClient(endpoint: server.url)
        await expectError(.refused, saying: "not a valid key") {
            try await client.store.delete([key])
        }
        #expect(server.requests.isEmpty)
    }

    @Test func `a failed deletion among many is reported`() async throws {
        let server = try ScriptedServer(
            .answer(204),
            .error(404, "NoSuchKey"),
            .error(403, "AccessDenied"),
            .answer(204)
        )
        let client = try TestClient(endpoint: server.url) { $0.concurrency = 1 }
        await expectError(.refused, saying: "AccessDenied") {
            try await client.store.delete((0..<20).map(String.init))
        }
    }

    @Test func `attempts, failures, bytes and time are counted`() async throws {
        let server = try ScriptedServer(.answer(429), .range, .stored, .answer(500))
        let client = try TestClient(endpoint: server.url)
        try await client.read()
        try await client.store.put([1, 2, 3], as: "key")
        await expectError(.unavailable) { try await client.store.delete(["key"]) }
        let lines = client.registry.render().split(separator: "\n")
        for line in [
            #"requests_total{operation="read",outcome="throttled"} 1"#,
            #"requests_total{operation="read",outcome="success"} 1"#,
            #"requests_total{operation="delete",outcome="unavailable"} 3"#,
            #"failures_total{operation="delete",reason="unavailable"} 1"#,
            #"failures_total{operation="read",reason="throttled"} 0"#,
            #"transferred_bytes_total{operation="read"} 4"#,
            #"transferred_bytes_total{operation="put"} 3"#,
            #"request_duration_seconds_count{operation="read"} 2"#,
        ] {
            #expect(lines.contains("engram_objects_\(line)"), "\(line)")
        }
    }

    @Test func `an endpoint that ends with the bucket is named as the cause`() async throws {
        let server = try ScriptedServer(.error(404, "NoSuchKey"))
        let client = try TestClient(endpoint: server.url + "/blocks")
        await expectError(.refused, saying: "objects.endpoint") { _ = try await client.listAll() }
    }
}
