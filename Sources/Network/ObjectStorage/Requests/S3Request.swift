internal import AsyncHTTPClient
internal import NIOHTTP1
internal import OutgoingHTTP

/// A request to a bucket, before it is addressed and signed.
struct S3Request: Sendable {
    typealias Field = (name: String, value: String)

    enum Operation: String, CaseIterable {
        case put, read, list, delete

        var method: HTTPMethod {
            switch self {
            case .put: .PUT
            case .read, .list: .GET
            case .delete: .DELETE
            }
        }
    }

    let operation: Operation
    /// The object key with the prefix; nil for the bucket itself.
    let key: String?
    let query: [Field]
    /// The additional headers, with lower-case names; all of them are signed.
    let headers: [Field]
    let body: [UInt8]
    /// The SHA-256 hash of the body in hexadecimal, computed once for all attempts.
    private let bodyHash: String

    init(
        _ operation: Operation,
        key: String?,
        query: [Field] = [],
        headers: [Field] = [],
        body: [UInt8] = []
    ) {
        self.operation = operation
        self.key = key
        self.query = query
        self.headers = headers
        self.body = body
        bodyHash = Digests.hexadecimal(Digests.sha256(body))
    }

    /// The request with AWS Signature Version 4.
    ///
    /// - Parameter time: Milliseconds since the Unix epoch.
    func signed(
        for address: BucketAddress,
        region: String,
        with credentials: S3Credentials,
        at time: Int64
    ) -> HTTPClientRequest {
        let stamp = S3TimeText.stamp(time)
        var fields = headers
        fields += [
            ("host", address.authority), ("x-amz-content-sha256", bodyHash), ("x-amz-date", stamp),
        ]
        if let token = credentials.token { fields.append(("x-amz-security-token", token.revealed)) }
        fields.sort { $0.name < $1.name }
        let names = fields.map(\.name).joined(separator: ";")
        let (path, query) = (encodedPath(at: address), encodedQuery)
        let canonical = [
            operation.method.rawValue, path, query,
            fields.map { "\($0.name):\($0.value)\n" }.joined(), names, bodyHash,
        ]
        let hash = Digests.sha256(Array(canonical.joined(separator: "\n").utf8))
        let scope = [String(stamp.prefix(8)), region, "s3", "aws4_request"]
        let scopeText = scope.joined(separator: "/")
        let signingKey = scope.reduce(Array("AWS4\(credentials.secret.revealed)".utf8)) {
            Digests.hmac($1, key: $0)
        }
        let signature = Digests.hmac(
            "AWS4-HMAC-SHA256\n\(stamp)\n\(scopeText)\n\(Digests.hexadecimal(hash))",
            key: signingKey
        )

        var request = HTTPClientRequest(
            url: address.origin + path + (query.isEmpty ? "" : "?" + query)
        )
        request.method = operation.method
        request.headers = HTTPHeaders(fields)
        request.headers.add(
            name: "authorization",
            value: "AWS4-HMAC-SHA256 Credential=\(credentials.id)/\(scopeText), "
                + "SignedHeaders=\(names), Signature=\(Digests.hexadecimal(signature))"
        )
        if !body.isEmpty { request.body = .bytes(body) }
        return request
    }

    private func encodedPath(at address: BucketAddress) -> String {
        guard let key else { return address.path.nonEmpty ?? "/" }
        return address.path + "/" + ServerURL.escaped(key).replacing("%2F", with: "/")
    }

    private var encodedQuery: String {
        query.sorted { $0.name < $1.name }
            .map { "\($0.name)=\(ServerURL.escaped($0.value))" }.joined(separator: "&")
    }
}
