import AsyncHTTPClient
import NIOHTTP1
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import ObjectStorage

@Suite(.timeLimit(.minutes(2))) struct S3RequestTests {
    /// 2026-01-15T12:00:00Z.
    private static let noon: Int64 = 1_768_478_400_000

    /// The signatures are those of botocore.
    @Test func `signatures agree with those of another implementation`() throws {
        func signed(
            _ request: S3Request,
            at endpoint: String,
            token: String? = nil
        ) throws -> String {
            let keys = try S3Credentials(
                id: "ENGRAMEXAMPLEKEY",
                secret: "engram/example+secret",
                token: token,
                from: "test"
            )
            let region = "eu-central-1"
            let address = BucketAddress(
                bucket: "blocks",
                endpoint: ServiceURL(endpoint),
                region: region
            )
            return request.signed(for: address, region: region, with: keys, at: Self.noon)
                .headers["authorization"].joined()
        }
        let put = S3Request(
            .put,
            key: "tenant 1/2026-01/a+b=1.blk",
            headers: [("if-none-match", "*"), ("content-length", "6")],
            body: Array("engram".utf8)
        )
        #expect(
            try signed(put, at: "http://127.0.0.1:9480")
                .hasSuffix("=cd985c102ae110369a9afba1f7886ad4c26c2f0311a33b99b174d5ebeb335720")
        )
        let query = [("prefix", "tenant 1/"), ("list-type", "2"), ("continuation-token", "1/a+b=")]
        let list = S3Request(.list, key: nil, query: query)
        #expect(
            try signed(list, at: "s3.eu-central-1.amazonaws.com:443", token: "TOKEN")
                .hasSuffix("=b631ff5648591a815ed796902754b9f786bd3c2d5fbe4ecec087cd6e3182f143")
        )
    }

    @Test(arguments: [
        ("blocks", "", "eu-west-1", "https://blocks.s3.eu-west-1.amazonaws.com"),
        ("my.blocks", "", "eu-west-1", "https://s3.eu-west-1.amazonaws.com/my.blocks"),
        ("Old_Name", "", "us-east-1", "https://s3.us-east-1.amazonaws.com/Old_Name"),
        ("blocks", "", "cn-north-1", "https://blocks.s3.cn-north-1.amazonaws.com.cn"),
        ("blocks", "", "eusc-de-east-1", "https://blocks.s3.eusc-de-east-1.amazonaws.eu"),
        ("minio", "HTTP://MinIO.example:80/", "auto", "http://minio.example/minio"),
        ("blocks", "s3.example:9000/v1//s3/", "auto", "https://s3.example:9000/v1/s3/blocks"),
        ("blocks", "http://[::1]:9000", "auto", "http://[::1]:9000/blocks"),
        ("blocks", "https://{bucket}.s3.example", "auto", "https://blocks.s3.example"),
    ])
    func `the bucket is in the host for AWS, and else in the path`(
        bucket: String,
        endpoint: String,
        region: String,
        expected: String
    ) {
        let address = BucketAddress(bucket: bucket, endpoint: ServiceURL(endpoint), region: region)
        #expect(address.origin + address.path == expected)
    }

    @Test func `a redirect may lead to a host below that of the service`() {
        let endpoint = ServiceURL("{bucket}.s3.example")
        let address = BucketAddress(bucket: "blocks", endpoint: endpoint, region: "auto")
        let near = address.redirected(to: "https://blocks.zone-2.s3.example/key?a=b")
        #expect(near?.authority == "blocks.zone-2.s3.example")
        #expect(address.redirected(to: "https://blocks.not-s3.example/key") == nil)
    }

    @Test(arguments: [
        ("", [:], "us-east-1"),
        ("", ["AWS_REGION": "", "AWS_DEFAULT_REGION": "b"], "b"),
        ("", ["AWS_REGION": "a\n", "AWS_DEFAULT_REGION": "b"], "a"),
        ("own", ["AWS_REGION": "a"], "own"),
    ])
    func `the region is the first that is set`(
        key: String,
        environment: [String: String],
        region: String
    ) async throws {
        let server = try ScriptedServer(.range)
        try await TestClient(endpoint: server.url, environment: environment) { $0.region = key }
            .read()
        #expect(server.requests[0].headers["authorization"]?.contains("/\(region)/s3/") == true)
    }

    @Test func `the variable of a service comes before that of all services`() throws {
        let variables = AWSVariables(environment: [
            "AWS_ENDPOINT_URL_S3": "http://127.0.0.1:1", "AWS_ENDPOINT_URL": "http://127.0.0.1:2",
        ])
        #expect(try variables.endpoint(of: "S3")?.port == 1)
        #expect(try variables.endpoint(of: "STS")?.port == 2)
    }

    @Test(arguments: [
        ("", "", [nil, nil, nil]),
        ("STANDARD_IA", "AES256", ["STANDARD_IA", "AES256", nil]),
        ("", "aws:kms", [nil, "aws:kms", nil]),
        ("", "arn:aws:kms:r:1:key/2", [nil, "aws:kms", "arn:aws:kms:r:1:key/2"]),
    ])
    func `an object has its checksum, and a class and encryption only if they are set`(
        storageClass: String,
        encryption: String,
        expected: [String?]
    ) async throws {
        let server = try ScriptedServer(.stored)
        let client = try TestClient(endpoint: server.url) {
            ($0.storageClass, $0.encryption) = (storageClass, encryption)
        }
        try await client.store.put(Array("abc".utf8), as: "key")
        let headers = server.requests[0].headers
        #expect(headers["content-md5"] == "kAFQmDzST7DWlj99KOF/cg==")
        let names = [
            "storage-class", "server-side-encryption", "server-side-encryption-aws-kms-key-id",
        ]
        #expect(names.map { headers["x-amz-" + $0] } == expected)
    }

    @Test func `a bucket in the host is reached through the proxy of the environment`() async throws
    {
        let proxy = try ScriptedServer(.raw("HTTP/1.1 200 OK\r\n\r\n"), .range)
        let client = try TestClient(
            endpoint: "http://{bucket}.localhost:\(proxy.port)",
            environment: ["http_proxy": proxy.url]
        )
        try await client.read()
        let host = "blocks.localhost:\(proxy.port)"
        #expect(proxy.requests.map(\.line) == ["CONNECT \(host)", "GET /engram/key"])
        #expect(proxy.requests.last?.headers["host"] == host)
    }

    @Test func `times are read as servers write them`() {
        for text in ["12:00:00Z", "12:00:00.123456789Z", "14:00:00+02:00"] {
            #expect(S3TimeText.milliseconds(of: "2026-01-15T" + text) == Self.noon)
        }
        #expect(S3TimeText.milliseconds(ofHeader: "Thu, 15 Jan 2026 12:00:00 GMT") == Self.noon)
        #expect(S3TimeText.milliseconds(of: "soon") == nil)
        #expect(S3TimeText.milliseconds(ofHeader: "Thu, x Jan y z GMT") == nil)
    }

    @Test func `the variables of AWS choose FIPS endpoints and the agent of ECS`() {
        let variables = AWSVariables(environment: [
            "AWS_USE_FIPS_ENDPOINT": "True", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI": "/v2/a",
        ])
        let address = BucketAddress(
            bucket: "blocks",
            endpoint: nil,
            region: "us-east-2",
            usesFIPS: variables.usesFIPS
        )
        #expect(address.origin == "https://blocks.s3-fips.us-east-2.amazonaws.com")
        #expect(variables.containerURL == "http://169.254.170.2/v2/a")
    }
}
