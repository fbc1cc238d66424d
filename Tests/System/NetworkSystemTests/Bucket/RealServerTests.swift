import ClusterInterface
import Foundation
import Machine
import SuiteScheduling
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

/// The contract of `ObjectStore`, against real servers.
@Suite(.sideBySide, .timeLimit(.minutes(5))) struct RealServerTests {
    private static let products = ThrowawayS3.Product.allCases

    private func server(_ product: ThrowawayS3.Product) throws -> ThrowawayS3 {
        if let reason = product.unavailableReason { try Test.cancel("\(reason)") }
        return try ThrowawayS3.shared(product)
    }

    private func client(
        of server: ThrowawayS3,
        prefix: String = "engram",
        change: (inout S3Settings) -> Void = { _ in }
    ) throws -> TestClient {
        let url = "s3://\(try server.makeBucket())/\(prefix)"
        return try TestClient(endpoint: server.endpoint, url: url, change: change)
    }

    /// Returns random bytes that repeat only every 65,537 bytes, so that a read at a wrong offset is noticed.
    private func bytes(_ count: Int) -> [UInt8] {
        var generator = SeededGenerator(seed: 42)
        let piece = (0..<min(count, 65_537)).map { _ in UInt8.random(in: 0...255, using: &generator)
        }
        var bytes = piece
        while bytes.count < count { bytes += piece.prefix(count - bytes.count) }
        return bytes
    }

    @Test(arguments: products)
    func `ranges of an object are read exactly`(product: ThrowawayS3.Product) async throws {
        let client = try client(of: server(product))
        let object = bytes(9 << 20)
        try await client.store.put(object, as: "block")
        let end = object.count
        for range in [0..<1, 5..<4096, (4 << 20) - 3..<(4 << 20) + 3, end - 1..<end, 0..<end] {
            let isEqual = try await client.read("block", range) == Array(object[range])
            #expect(isEqual, "\(range)")
        }
    }

    @Test(arguments: products)
    func `an absent object and bytes past the end are missing`(
        product: ThrowawayS3.Product
    ) async throws {
        let client = try client(of: server(product))
        try await client.store.put(bytes(10), as: "ten")
        try await client.store.put([], as: "empty")
        await expectError(.missing, saying: "engram/none") { try await client.read("none") }
        await expectError(.missing, saying: "10 bytes") { try await client.read("ten", 5..<11) }
        await expectError(.missing) { try await client.read("ten", 10..<11) }
        await expectError(.missing) { try await client.read("empty", 0..<1) }
    }

    @Test(arguments: products, ["", "a b/ü+&"])
    func `odd keys are stored, listed in pages and deleted`(
        product: ThrowawayS3.Product,
        prefix: String
    ) async throws {
        var client = try client(of: server(product), prefix: prefix)
        client.store.pageSize = 2
        let keys = [
            "plain", "with space", "a+b=c", "100%", "%2F", "%41", "t!-_.*'()/1", "q?x#y", "<&>\"",
            "\u{E9}", "e\u{301}", "\u{301}first", "日本/😀", "a;b,c:d@e$", "~[]{}|^`", "..a/b..",
            "tab\there",
        ]
        for key in keys { try await client.store.put(Array(key.utf8), as: key) }
        for key in keys {
            #expect(try await client.read(key, 0..<key.utf8.count) == Array(key.utf8))
        }
        let listed = try await client.listAll()
        #expect(listed.count == keys.count)
        #expect(Set(listed.map { Array($0.key.utf8) }) == Set(keys.map { Array($0.utf8) }))
        #expect(listed.allSatisfy { $0.size == $0.key.utf8.count })
        try await client.store.delete(keys.dropFirst() + ["never there"])
        #expect(try await client.listAll().map(\.key) == ["plain"])
    }

    @Test(arguments: products)
    func `a prefix does not see those that begin like it`(product: ThrowawayS3.Product) async throws
    {
        let server = try server(product)
        let bucket = try server.makeBucket()
        let own = try TestClient(endpoint: server.endpoint + "/", url: "s3://\(bucket)/prod/")
        let other = try TestClient(endpoint: server.endpoint, url: "s3://\(bucket)/prod-2")
        try await own.store.put([1], as: "a")
        try await other.store.put([2], as: "b")
        #expect(try await own.listAll() == [.init(key: "a", size: 1)])
        #expect(try server.keys(in: bucket).sorted() == ["prod-2/b", "prod/a"])
    }

    @Test(arguments: products)
    func `wrong keys and a wrong bucket are refused by name`(
        product: ThrowawayS3.Product
    ) async throws {
        let server = try server(product)
        let secret = try client(of: server) { $0.secretAccessKey = Secret("wrong") }
        await expectError(.refused, saying: "SignatureDoesNotMatch") { try await secret.read() }
        // The server answers before it has read the body.
        await expectError(.refused, saying: "SignatureDoesNotMatch") {
            try await secret.store.put(bytes(16 << 20), as: "large")
        }
        let id = try client(of: server) { $0.accessKeyID = "nobody" }
        await expectError(.refused, saying: "InvalidAccessKeyId") { _ = try await id.listAll() }
        let absent = try TestClient(endpoint: server.endpoint, url: "s3://absent")
        await expectError(.refused, saying: "NoSuchBucket") { try await absent.read() }
        await expectError(.refused, saying: "NoSuchBucket") { try await absent.store.delete(["a"]) }
        await expectError(.refused, saying: "NoSuchBucket") {
            try await absent.store.put([1], as: "a")
        }
    }

    @Test func `a wrong region is refused with the right one`() async throws {
        let client = try client(of: server(.minio)) { $0.region = "eu-west-1" }
        await expectError(.refused, saying: "region us-east-1; set objects.region") {
            try await client.read()
        }
    }

    @Test(arguments: products)
    func `a wrong clock is corrected and reported`(product: ThrowawayS3.Product) async throws {
        let client = try client(of: server(product))
        client.clock.advance(by: .seconds(7200))
        try await client.store.put([1, 2, 3, 4], as: "key")
        #expect(try await client.read() == [1, 2, 3, 4])
        #expect(client.log.text.contains("the clock of the bucket differs"))
    }

    @Test(arguments: products)
    func `objects are back after a crash of the server`(product: ThrowawayS3.Product) async throws {
        // Killing the shared server is safe, because no other test of this suite runs at the same time.
        let server = try server(product)
        let client = try client(of: server)
        try await client.store.put([1, 2, 3, 4], as: "key")
        server.kill()
        await expectError(.unavailable, saying: server.endpoint) { try await client.read() }
        try server.restart()
        #expect(try await client.read() == [1, 2, 3, 4])
    }

    @Test func `the web identity of a pod gets credentials that the bucket accepts`() async throws {
        let reason = ThrowawayS3.Product.minio.unavailableReason ?? TestAuthority.unavailableReason
        if let reason { try Test.cancel("\(reason)") }
        let (issuer, authority) = (try TestIssuer(), try TestAuthority())
        let keys = try DocumentServer(TestIssuer.keySet(issuer))
        let discovery = try DocumentServer(#"{"jwks_uri": "http://127.0.0.1:\#(keys.port)/"}"#)
        let server = try ThrowawayS3(
            .minio,
            authority: authority,
            variables: [
                "CONFIG_URL=http://127.0.0.1:\(discovery.port)/", "CLIENT_ID=engram",
                "ROLE_POLICY=readwrite",
            ].map { "MINIO_IDENTITY_OPENID_" + $0 }
        )
        let file = authority.file("token")
        func writeToken(audience: String) throws {
            let end = SystemClock.now() / 1000 + 3600
            try issuer.token(#"{"sub": "pod", "aud": "\#(audience)", "exp": \#(end)}"#)
                .write(toFile: file, atomically: true, encoding: .utf8)
        }
        try writeToken(audience: "another")
        let client = try TestClient(
            endpoint: server.endpoint,
            url: "s3://\(try server.makeBucket())",
            hasKeys: false,
            environment: [
                // MinIO names a role by the SHA-1 of the client's ID.
                "AWS_ROLE_ARN": "arn:minio:iam:us-east-1::role/GAcjrEQMJrCz4y2ucGv-dtNANLU",
                "AWS_WEB_IDENTITY_TOKEN_FILE": file, "AWS_ENDPOINT_URL_STS": server.endpoint,
                "AWS_CA_BUNDLE": authority.trustRoots,
            ]
        )
        await expectError(.refused, saying: "must match configured OpenID Client ID") {
            try await client.read()
        }
        try writeToken(audience: "engram")
        client.clock.advance(by: .seconds(1))
        try await client.store.put([1, 2, 3, 4], as: "key")
        #expect(try await client.read() == [1, 2, 3, 4])
        withExtendedLifetime((server, keys, discovery, authority)) {}
    }

    @Test func `TLS to a port without it is refused with the remedy`() async throws {
        let client = try TestClient(endpoint: "127.0.0.1:\(try server(.minio).port)")
        await expectError(.refused, saying: "must begin with http://") { try await client.read() }
    }

    @Test func `a private authority is trusted once its file has it`() async throws {
        let reason = ThrowawayS3.Product.minio.unavailableReason ?? TestAuthority.unavailableReason
        if let reason { try Test.cancel("\(reason)") }
        let (authority, other) = (try TestAuthority(), try TestAuthority("other"))
        let server = try ThrowawayS3(.minio, authority: authority)
        let url = "s3://\(try server.makeBucket())"
        let client = try TestClient(endpoint: server.endpoint, url: url) {
            $0.tlsTrustRootsFile = other.trustRoots
        }
        await expectError(.refused, saying: "objects.tlsTrustRootsFile") { try await client.read() }

        try Data(contentsOf: URL(filePath: authority.trustRoots))
            .write(to: URL(filePath: other.trustRoots))
        client.clock.advance(by: .seconds(10))
        try await client.store.put([1, 2, 3, 4], as: "key")

        try Data("damaged".utf8).write(to: URL(filePath: other.trustRoots))
        client.clock.advance(by: .seconds(10))
        #expect(try await client.read() == [1, 2, 3, 4])
        #expect(client.log.text.contains("it has no certificate in PEM"))

        for variable in ["AWS_CA_BUNDLE", "SSL_CERT_FILE"] {
            let environment = [variable: authority.trustRoots]
            let client = try TestClient(
                endpoint: server.endpoint,
                url: url,
                environment: environment
            )
            #expect(try await client.read() == [1, 2, 3, 4])
        }
        withExtendedLifetime((server, other)) {}
    }
}
