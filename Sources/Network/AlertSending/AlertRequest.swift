internal import AsyncHTTPClient
internal import JSONCoding
internal import NIOCore
internal import NIOHTTP1
internal import QueryClient

/// A request with alerts as JSON.
struct AlertRequest {
    var endpoint: AlertEndpoint
    var tenant: String
    var content: JSON

    /// Bytes of an error's text that are read.
    private static let maximumTextSize = 4096
    /// The statuses of servers that will never take this content.
    ///
    /// Everything else can be different at the next try.
    private static let finalStatuses: Set<UInt> = [400, 413, 415, 422]

    /// - Parameter token: The bearer token; it counts more than a user in the URL.
    /// - Throws: ``AlertsRefused``, or an error of the connection.
    func send(
        by client: OutgoingRequests.Client,
        _ credentials: AlertCredentials,
        token: String?
    ) async throws {
        let url = endpoint.url
        var request = HTTPClientRequest(url: endpoint.text)
        request.method = .POST
        request.headers.add(name: "content-type", value: "application/json")
        request.headers.add(name: "x-scope-orgid", value: tenant)
        if let user = url.user {
            request.setBasicAuth(username: user, password: url.password ?? "")
        }
        if let token {
            request.headers.replaceOrAdd(name: "authorization", value: "Bearer \(token)")
        }
        request.tlsConfiguration = url.scheme == "https" ? credentials.tls : nil
        request.body = .bytes(ByteBuffer(string: content.text()))
        try await client.send(request) { response in
            // The alerts are taken, whatever becomes of the body.
            guard !(200..<300).contains(response.status.code) else { return }
            let text = try? await response.body.collect(upTo: Self.maximumTextSize)
            throw AlertsRefused(
                isFinal: Self.finalStatuses.contains(response.status.code),
                description: "\(response.status): \(text.map { String(buffer: $0) } ?? "")"
            )
        }
    }
}

/// Where requests with alerts go.
struct AlertEndpoint {
    var url: AlertReceiverURL
    /// The server of ``url`` that gets them; nil to connect by its name.
    var server: FoundServer?
    /// What follows the path of the URL.
    var path = ""

    /// The whole URL, without a user.
    var text: String {
        let host = server?.host ?? url.host
        let port = (server?.port ?? url.port).map { ":\($0)" } ?? ""
        return "\(url.scheme)://\(host.contains(":") ? "[\(host)]" : host)\(port)"
            + (path.isEmpty || !url.path.hasSuffix("/") ? url.path : String(url.path.dropLast()))
            + path
    }
}

/// A server has answered that it does not take alerts.
struct AlertsRefused: Error, CustomStringConvertible {
    /// Whether it will never take them.
    var isFinal: Bool
    var description: String
}
