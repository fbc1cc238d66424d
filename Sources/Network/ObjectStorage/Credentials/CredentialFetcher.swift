internal import AsyncHTTPClient
internal import Foundation
internal import JSONCoding
internal import NIOHTTP1
internal import OutgoingHTTP

/// Fetches the current credentials from a source; files are read again for each fetch.
struct CredentialFetcher: Sendable {
    /// - Throws: ``S3SetupError`` or ``AttemptFailure``.
    let fetch: @Sendable () async throws -> S3Credentials

    private static let maximumResponseSize = 64 << 10

    /// Validates the files of the source without contacting a server.
    ///
    /// - Parameter transport: Makes the transport for an origin, with or without the proxies of the environment.
    init(
        _ source: CredentialSource,
        transport: (_ origin: String, _ usesProxy: Bool) throws(S3SetupError) -> S3Transport
    ) throws(S3SetupError) {
        switch source {
        case .variables(let credentials):
            fetch = { credentials }
        case .keys(let id, let secret):
            _ = try Self.keys(id, secret)
            fetch = { try Self.keys(id, secret) }
        case .profile(let name, let file):
            _ = try ProfileFile.credentials(of: name, in: file)
            fetch = { try ProfileFile.credentials(of: name, in: file) }
        case .webIdentity(let role, let session, let token, let sts):
            _ = try token.read()
            let transport = try transport("\(sts.scheme)://\(sts.authority)", true)
            fetch = { try await Self.assume(role, session, token, at: sts, over: transport) }
        case .container(let url, let authorization):
            guard url.revealed.contains("://"),
                let service = ServiceURL(String(url.revealed.prefix { $0 != "?" }))
            else { throw S3SetupError("\(source.name) is not a URL") }
            _ = try authorization?.read()
            // The container's credential agent is on this machine, where a proxy could not reach it, so use no proxy.
            let transport = try transport("\(service.scheme)://\(service.authority)", false)
            fetch = { try await Self.askAgent(at: url, authorization, over: transport) }
        }
    }

    private static func keys(
        _ id: CredentialSource.Value,
        _ secret: CredentialSource.Value
    ) throws(S3SetupError) -> S3Credentials {
        try S3Credentials(id: id.read(), secret: secret.read(), from: "objects.accessKeyId")
    }

    /// Calls AssumeRoleWithWebIdentity, which needs no signature.
    private static func assume(
        _ role: String,
        _ session: String,
        _ tokenFile: NamedFile,
        at sts: ServiceURL,
        over transport: S3Transport
    ) async throws -> S3Credentials {
        let token = try tokenFile.read()
        let form = [
            ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
            ("RoleSessionName", session), ("WebIdentityToken", token),
        ]
        var request = HTTPClientRequest(url: "\(sts)/")
        request.method = .POST
        request.headers.add(name: "content-type", value: "application/x-www-form-urlencoded")
        request.body = .bytes(
            Array(form.map { "\($0)=\(ServerURL.escaped($1))" }.joined(separator: "&").utf8)
        )
        let (status, body) = try await exchange(request, over: transport)
        let root = XMLElement(document: body)
        guard status == 200 else {
            let error = root?["Error"] ?? root
            let words = [error?["Code"]?.text, error?["Message"]?.text]
            throw failure(of: "STS at \(sts)", status, words).cleaned(of: [Secret(token)])
        }
        let keys = root?["AssumeRoleWithWebIdentityResult"]?["Credentials"]
        return try S3Credentials(
            id: keys?["AccessKeyId"]?.text,
            secret: keys?["SecretAccessKey"]?.text,
            token: keys?["SessionToken"]?.text,
            expiration: keys?["Expiration"]?.text,
            from: "the response of STS at \(sts)"
        )
    }

    private static func askAgent(
        at url: Secret,
        _ authorization: CredentialSource.Value?,
        over transport: S3Transport
    ) async throws -> S3Credentials {
        var request = HTTPClientRequest(url: url.revealed)
        let token = try authorization?.read()
        if let token { request.headers.add(name: "authorization", value: token) }
        let (status, body) = try await exchange(request, over: transport)
        let json = try? JSONReader.read(body)
        let name = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
        guard status == 200 else {
            // The agent of EKS writes its errors as plain text.
            let words =
                json.map { json in ["Code", "code", "Message", "message"].map { json[$0]?.string } }
                ?? [String(decoding: body, as: UTF8.self)]
            throw failure(of: name, status, words).cleaned(of: [token.map(Secret.init)])
        }
        return try S3Credentials(
            id: json?["AccessKeyId"]?.string,
            secret: json?["SecretAccessKey"]?.string,
            token: json?["Token"]?.string,
            expiration: json?["Expiration"]?.string,
            from: "the response of \(name)"
        )
    }

    private static func exchange(
        _ request: HTTPClientRequest,
        over transport: S3Transport
    ) async throws -> (status: Int, body: [UInt8]) {
        try await transport.send(request) { answer in
            let body = try await answer.body(upTo: maximumResponseSize) ?? []
            return (Int(answer.response.status.code), body)
        }
    }

    private static func failure(
        of service: String,
        _ status: Int,
        _ words: [String?]
    ) -> AttemptFailure {
        let words = words.compactMap { $0?.trimmed.nonEmpty }
        let isTemporary =
            status >= 500 || status == 429
            || ["Throttling", "IDPCommunicationError"].contains(words.first)
        return AttemptFailure(
            isTemporary ? .fault : .refusal,
            (["\(service) answers with status \(status)"] + words).joined(separator: ": ")
        )
    }
}
