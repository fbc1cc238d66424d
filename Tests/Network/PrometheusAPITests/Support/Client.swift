import HTTPTypes
import Hummingbird
import HummingbirdTesting
import Logging
import MetricsModel
import NIOCore
import RemoteWrite

@testable import PrometheusAPI

/// A client of the node's HTTP interface.
struct Client: Sendable {
    struct Answer: Sendable {
        var status: Int
        var headers: HTTPFields
        var body: String
    }

    /// Sends a request to a path.
    let execute:
        @Sendable (String, HTTPRequest.Method, HTTPFields, ByteBuffer?) async throws ->
            TestClient.Response

    /// Runs the body with a client of these routes.
    ///
    /// The test fails if a route returns a status that it does not describe.
    ///
    /// - Parameter isLive: Whether requests come over a connection, and so from an address.
    static func serve(
        _ routes: [Route],
        authentication: Authentication = .none(.anonymous),
        isLive: Bool = false,
        corsOrigins: [String] = [],
        ignoredTenants: IgnoredTenants? = nil,
        allowsFederation: Bool = true,
        resources: TenantResources = TenantResources(),
        knownTenants: KnownTenants? = nil,
        logger: Logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        let router = Router(
            routes.map { $0.checkingStatuses() },
            authentication: authentication,
            corsOrigins: corsOrigins,
            ignoredTenants: ignoredTenants,
            allowsFederation: allowsFederation,
            resources: resources,
            knownTenants: knownTenants,
            logger: logger
        )
        guard !isLive else { return try await serve(router, body) }
        try await Application(router: router).test(.router) { client in
            try await body(
                Client { path, method, headers, body in
                    try await client.execute(
                        uri: path,
                        method: method,
                        headers: headers,
                        body: body
                    ) { TestClient.Response(head: $0.head, body: $0.body) }
                }
            )
        }
    }

    /// Runs the body with a client that has a connection to a server.
    ///
    /// The framework's own live test mode is not used, because it ends when any test sends this process a signal.
    private static func serve(
        _ router: Router<APIContext>,
        _ body: @Sendable @escaping (Client) async throws -> Void
    ) async throws {
        let (ports, port) = AsyncStream.makeStream(of: Int.self)
        let application = Application(
            router: router,
            configuration: ApplicationConfiguration(address: .hostname("127.0.0.1", port: 0)),
            onServerRunning: { port.yield($0.localAddress?.port ?? 0) },
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await application.run() }
            defer { group.cancelAll() }
            for await port in ports {
                return try await TestClient.withClient(host: "127.0.0.1", port: port) { client in
                    try await body(
                        Client { path, method, headers, body in
                            try await client.execute(
                                TestClient.Request(
                                    path,
                                    method: method,
                                    authority: "localhost",
                                    headers: headers,
                                    body: body
                                )
                            )
                        }
                    )
                }
            }
        }
    }

    func get(_ uri: String, tenant: String? = nil) async throws -> Answer {
        try await send(.get, uri, tenant: tenant)
    }

    /// A form body.
    func post(_ uri: String, _ form: String = "", tenant: String? = nil) async throws -> Answer {
        try await send(.post, uri, tenant: tenant, body: ByteBuffer(string: form)) {
            $0[.contentType] = "application/x-www-form-urlencoded"
        }
    }

    /// A remote-write request.
    func push(
        _ series: [(Labels, [(Int64, Double)])],
        to path: String = "/api/v1/push",
        tenant: String? = nil,
        token: String? = nil
    ) async throws -> Answer {
        var request = WriteRequestEncoder()
        for (labels, samples) in series {
            request.add(labels, samples.map { Sample(timestamp: $0.0, value: $0.1) })
        }
        return try await send(
            .post,
            path,
            tenant: tenant,
            body: ByteBuffer(bytes: request.compressed())
        ) {
            $0[.contentType] = "application/x-protobuf"
            $0[.contentEncoding] = "snappy"
            if let token { $0[.authorization] = "Bearer \(token)" }
        }
    }

    func send(
        _ method: HTTPRequest.Method,
        _ uri: String,
        tenant: String? = nil,
        body: ByteBuffer? = nil,
        _ change: (inout HTTPFields) -> Void = { _ in }
    ) async throws -> Answer {
        var headers = HTTPFields()
        if let tenant, let name = HTTPField.Name("X-Scope-OrgID") { headers[name] = tenant }
        change(&headers)
        let response = try await execute(uri, method, headers, body)
        return Answer(
            status: response.status.code,
            headers: response.headers,
            body: String(buffer: response.body ?? ByteBuffer())
        )
    }
}
