import ClusterInterface
import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

@Suite(.timeLimit(.minutes(2))) final class CredentialTests: Sendable {
    private let bucket: ScriptedServer
    /// The server that issues credentials, in the role of STS or of a container's credentials agent.
    private let issuer: ScriptedServer
    private let folder = URL.temporaryDirectory.appending(path: "engram-keys-\(UUID())").path

    init() throws {
        bucket = try ScriptedServer(.range)
        issuer = try ScriptedServer(.answer(500))
        try FileManager.default.createDirectory(
            atPath: folder + "/.aws",
            withIntermediateDirectories: true
        )
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    @discardableResult
    private func write(_ name: String, _ text: String) throws -> String {
        try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8)
        return "\(folder)/\(name)"
    }

    private func client(
        _ environment: [String: String] = [:],
        change: (inout S3Settings) -> Void = { _ in }
    ) throws -> TestClient {
        let own = ["HOME": folder, "AWS_ENDPOINT_URL_STS": issuer.url]
        return try TestClient(
            endpoint: bucket.url,
            hasKeys: false,
            environment: own.merging(environment) { $1 },
            change: change
        )
    }

    private func webIdentity() throws -> [String: String] {
        [
            "AWS_ROLE_ARN": "arn:aws:iam::1:role/engram",
            "AWS_WEB_IDENTITY_TOKEN_FILE": try write("token", "first.jwt\n"),
        ]
    }

    private func profile(_ id: String, named name: String = "default") -> String {
        "[\(name)]\naws_access_key_id = \(id)\naws_secret_access_key = hidden\n"
    }

    private func inAnHour(_ client: TestClient) -> String {
        Date(timeIntervalSince1970: Double(client.clock.wallClock / 1000 + 3600)).ISO8601Format()
    }

    private func role(_ id: String, for client: TestClient) -> ScriptedServer.Reply {
        .answer(
            200,
            """
            <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
              <AccessKeyId>\(id)</AccessKeyId><SecretAccessKey>hidden</SecretAccessKey>
              <SessionToken>
                session-of-\(id)
              </SessionToken>
              <Expiration>\(inAnHour(client))</Expiration>
            </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
            """
        )
    }

    private func agent(_ id: String, for client: TestClient) -> ScriptedServer.Reply {
        .answer(
            200,
            """
            {"AccessKeyId": "\(id)", "SecretAccessKey": "hidden", "Token": "t", "Expiration": "\(inAnHour(client))"}
            """
        )
    }

    /// Sends a request, and returns the ID of the access key that signed it.
    private func key(of client: TestClient) async throws -> String? {
        try await client.read()
        return bucket.requests.last?.keyID
    }

    /// Sends requests until one is signed with the key `id`, or until the test reaches its time limit.
    private func waitFor(_ id: String, _ client: TestClient) async throws {
        while try await key(of: client) != id {}
    }

    @Test func `the first source that is set gives the credentials`() async throws {
        var environment = try webIdentity()
        environment["AWS_ACCESS_KEY_ID"] = "variable\n"
        environment["AWS_SECRET_ACCESS_KEY"] = "hidden"
        environment["AWS_SESSION_TOKEN"] = "session"
        environment["AWS_CONTAINER_CREDENTIALS_FULL_URI"] = issuer.url + "/v1/credentials"
        let shared = try write(
            ".aws/credentials",
            profile("home") + profile("other", named: "other")
        )

        let keys = try client(environment) {
            ($0.accessKeyID, $0.secretAccessKey) = ("key", Secret("s"))
        }
        #expect(try await key(of: keys) == "key")
        #expect(try await key(of: client(environment) { $0.credentialsFile = shared }) == "home")
        #expect(try await key(of: client(environment) { $0.profile = "other" }) == "other")
        #expect(try await key(of: client(environment)) == "variable")
        #expect(bucket.requests.last?.headers["x-amz-security-token"] == "session")
        #expect(issuer.requests.isEmpty)

        environment["AWS_ACCESS_KEY_ID"] = ""
        environment["AWS_SECRET_ACCESS_KEY"] = ""
        let pod = try client(environment)
        issuer.reply(role("role", for: pod))
        #expect(try await key(of: pod) == "role")

        environment["AWS_WEB_IDENTITY_TOKEN_FILE"] = nil
        #expect(try await key(of: client(environment)) == "home")
        #expect(try await key(of: client(["AWS_PROFILE": "other"])) == "other")
        let named = ["AWS_SHARED_CREDENTIALS_FILE": try write("named", profile("named"))]
        #expect(try await key(of: client(named)) == "named")

        try FileManager.default.removeItem(atPath: shared)
        let container = try client(environment)
        issuer.reply(agent("container", for: container))
        #expect(try await key(of: container) == "container")
    }

    @Test func `what cannot work is refused at start, by name and without secrets`() throws {
        func expect(
            _ words: String,
            _ environment: [String: String],
            change: (inout S3Settings) -> Void = { _ in }
        ) {
            let error = #expect(throws: S3SetupError.self) {
                try client(environment, change: change)
            }
            let text = error?.description ?? ""
            #expect(text.contains(words) && !text.contains("hidden"), "\(text)")
        }
        let role = try webIdentity()
        expect("instance metadata is not used", [:])
        expect("AWS_ACCESS_KEY_ID and", ["AWS_SECRET_ACCESS_KEY": "hidden"])
        expect(
            "not one word",
            ["AWS_ACCESS_KEY_ID": "a\r\nb: hidden", "AWS_SECRET_ACCESS_KEY": "hidden"]
        )
        expect("AWS_ROLE_ARN is not", role.filter { $0.key != "AWS_ROLE_ARN" })
        expect("AWS_REGION", role.merging(["AWS_REGION": "a/b"]) { $1 })
        expect("AWS_ENDPOINT_URL_STS", role.merging(["AWS_ENDPOINT_URL_STS": "://hidden"]) { $1 })
        expect("FULL_URI is not a URL", ["AWS_CONTAINER_CREDENTIALS_FULL_URI": "/hidden"])
        expect("(objects.credentialsFile): no such file", [:]) {
            $0.credentialsFile = folder + "/none"
        }
        expect("not a file that can be read", [:]) { $0.credentialsFile = folder }
        expect("(AWS_CA_BUNDLE): it has no certificate", ["AWS_CA_BUNDLE": folder + "/token"])
        for (text, words) in [
            (" \n", "it is empty"), (profile("a", named: "other"), "no profile [default]"),
            ("[default]\naws_secret_access_key=hidden", "is missing"),
            (profile("a") + "role_arn = b", "role_arn in the profile [default] is not supported"),
        ] {
            expect(words, ["AWS_SHARED_CREDENTIALS_FILE": try write("file", text)])
        }
        #expect(issuer.requests.isEmpty && bucket.requests.isEmpty)
    }

    @Test func `a credentials file is read as editors save it`() throws {
        let text = """
            \u{FEFF}# keys\r\n[other]\r\naws_session_token=no\r\n[ profile b ] ; ours\r\n\
            AWS_ACCESS_KEY_ID\t: id # old\r\n;aws_session_token=no\r\naws_secret_access_key="a=b#c;d:"\r\n
            """
        let file = NamedFile(path: try write("file", text), namedBy: "test")
        let read = try ProfileFile.credentials(of: "b", in: file)
        #expect(read == (try S3Credentials(id: "id", secret: "a=b#c;d:", from: "test")))
        var dumped = "\(read)"
        dump(read, to: &dumped)
        #expect(!dumped.contains("a=b"))
    }

    @Test func `changed files are used, and damaged ones are not`() async throws {
        let (id, secret) = (try write("id", "one\n"), try write("secret", "hidden\n"))
        let file = try write("file", profile("one"))
        let clients = [
            try client { ($0.accessKeyIDFile, $0.secretAccessKeyFile) = (id, secret) },
            try client { $0.credentialsFile = file },
        ]
        for client in clients { #expect(try await key(of: client) == "one") }
        try write("id", "two")
        try write("file", profile("two"))
        for client in clients {
            client.clock.advance(by: .seconds(10))
            try await waitFor("two", client)
        }
        try write("id", "")
        try write("file", "")
        for client in clients {
            client.clock.advance(by: .seconds(10))
            while !client.log.text.contains("it is empty") { try await client.read() }
            #expect(try await key(of: client) == "two")
        }
    }

    @Test(arguments: ["ExpiredToken", "InvalidAccessKeyId"])
    func `credentials that the bucket refuses are fetched again, once`(code: String) async throws {
        let client = try client(webIdentity())
        issuer.reply(role("one", for: client), role("two", for: client), role("three", for: client))
        try await client.read()
        client.clock.advance(by: .seconds(1))
        bucket.reply(.error(400, code), .range)
        #expect(try await key(of: client) == "two")
        client.clock.advance(by: .seconds(1))
        bucket.reply(.error(400, code, "session-of-three"))
        await expectError(.refused, saying: "\(code): ***") { try await client.read() }
        #expect(issuer.requests.count == 3)
    }

    @Test func `a web identity is exchanged once for all requests, and renewed early`() async throws
    {
        // The setting `stsEndpoint` takes precedence over the environment variable.
        let environment = try webIdentity().merging(["AWS_ENDPOINT_URL_STS": bucket.url]) { $1 }
        let client = try client(environment) { $0.stsEndpoint = ServiceURL(issuer.url) }
        issuer.reply(.answer(503), role("one", for: client))
        try await withThrowingTaskGroup(of: [UInt8].self) { group in
            for _ in 0..<20 { group.addTask { try await client.read() } }
            for try await _ in group {}
        }
        #expect(issuer.requests.map(\.line) == ["POST /", "POST /"])
        #expect(
            issuer.requests[0].body
                == "Action=AssumeRoleWithWebIdentity&Version=2011-06-15"
                + "&RoleArn=arn%3Aaws%3Aiam%3A%3A1%3Arole%2Fengram&RoleSessionName=engram"
                + "&WebIdentityToken=first.jwt"
        )
        #expect(
            bucket.requests.allSatisfy { $0.headers["x-amz-security-token"] == "session-of-one" }
        )

        try write("token", "second.jwt")
        client.clock.advance(by: .seconds(46 * 60))
        issuer.reply(role("two", for: client))
        issuer.hold()
        // No request waits for the renewal.
        while issuer.requests.count < 3 { #expect(try await key(of: client) == "one") }
        #expect(try await key(of: client) == "one")
        issuer.release()
        try await waitFor("two", client)
        #expect(issuer.requests.count == 3 && issuer.requests[2].body.hasSuffix("=second.jwt"))
    }

    @Test func `if renewal fails, the old credentials serve until they end`() async throws {
        let client = try client(webIdentity())
        let refusal = "<Error><Code>InvalidIdentityToken</Code><Message>first.jwt</Message></Error>"
        issuer.reply(
            role("one", for: client),
            .answer(400, "<ErrorResponse>\(refusal)</ErrorResponse>")
        )
        try await client.read()
        client.clock.advance(by: .seconds(50 * 60))
        while !client.log.text.contains("not renewed") { try await client.read() }
        #expect(try await key(of: client) == "one")

        client.clock.advance(by: .seconds(10 * 60))
        await expectError(.refused, saying: "InvalidIdentityToken: ***") { try await client.read() }
        issuer.reply(.answer(500))
        client.clock.advance(by: .seconds(1))
        await expectError(.unavailable, saying: "no credentials: STS at") {
            try await client.read()
        }
        issuer.reply(.answer(200, "<html/>"))
        client.clock.advance(by: .seconds(1))
        await expectError(.refused, saying: "the response of STS") { try await client.read() }

        issuer.reply(role("two", for: client))
        client.clock.advance(by: .seconds(1))
        #expect(try await key(of: client) == "two")
        #expect(!client.log.text.contains(/hidden|jwt|session-of/))
    }

    @Test func `a request that is cancelled does not wait for credentials, nor end their fetch`()
        async throws
    {
        let client = try client(webIdentity())
        issuer.reply(role("one", for: client))
        issuer.hold()
        let task = Task { try await client.read() }
        try await eventually { issuer.requests.count == 1 }
        task.cancel()
        await #expect(throws: CancellationError.self) { try await task.value }
        issuer.release()
        #expect(try await key(of: client) == "one")
        #expect(issuer.requests.count == 1)
    }

    @Test func `the agent of a container gets the token as it is now`() async throws {
        let client = try client([
            "AWS_CONTAINER_CREDENTIALS_FULL_URI": issuer.url + "/v1/credentials?a=b",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": try write("token", "first\n"),
            "AWS_CONTAINER_AUTHORIZATION_TOKEN": "unused",
        ])
        issuer.reply(agent("one", for: client))
        #expect(try await key(of: client) == "one")
        try write("token", "second")
        client.clock.advance(by: .seconds(86_400))
        issuer.reply(agent("two", for: client))
        #expect(try await key(of: client) == "two")
        #expect(issuer.requests.map { $0.headers["authorization"] } == ["first", "second"])
        #expect(issuer.requests[0].line == "GET /v1/credentials?a=b")

        client.clock.advance(by: .seconds(86_400))
        issuer.reply(.answer(400, "the token second has expired"))
        await expectError(.refused, saying: "400: the token *** has expired") {
            try await client.read()
        }
    }

    @Test(arguments: [(3600, 2700), (900, 450), (0, 5), (-7200, 5)] as [(Int64, Int64)])
    func `renewal is 15 minutes early, but never in a tight loop`(life: Int64, due: Int64) throws {
        let now: Int64 = 1_768_478_400_000
        let end = Date(timeIntervalSince1970: Double(now / 1000 + life)).ISO8601Format()
        let credentials = try S3Credentials(id: "a", secret: "b", expiration: end, from: "test")
        var renewal = CredentialRenewal()
        #expect(renewal.isDue(at: now))
        renewal.record(.success(credentials), at: now)
        #expect(renewal.usable(at: now) == credentials)
        #expect(!renewal.isDue(at: now + due * 1000 - 1) && renewal.isDue(at: now + due * 1000))
        #expect(!renewal.isDue(at: now + 999, refused: credentials))
        #expect(renewal.isDue(at: now + 1000, refused: credentials))
    }
}
