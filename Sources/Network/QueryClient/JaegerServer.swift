internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import OutgoingHTTP

/// A client for the query service of a Jaeger server.
package struct JaegerServer: Sendable {
    /// The maximum number of bytes of a response.
    private static let maximumSize = 16 << 20

    private let url: URLComponents

    /// - Parameter address: A URL with optional credentials, base path, and parameters to add to each search.
    package init?(_ address: String) {
        guard let url = URLComponents(string: address), ["http", "https"].contains(url.scheme),
            url.host?.isEmpty == false
        else { return nil }
        self.url = url
    }

    /// Searches for traces, and returns the body of the response.
    ///
    /// - Parameter charge: Called with the size in bytes of each part of the body, before that part is buffered.
    package func search(
        _ parameters: [(String, String)],
        charge: @escaping @Sendable (Int) throws -> Void
    ) async throws -> [UInt8] {
        var target = url
        (target.user, target.password, target.fragment) = (nil, nil, nil)
        target.path += url.path.hasSuffix("/") ? "api/traces" : "/api/traces"
        let pairs =
            [url.percentEncodedQuery].compactMap(\.self)
            + parameters.map { "\($0)=\(ServerURL.escaped($1))" }
        target.percentEncodedQuery = pairs.joined(separator: "&")
        var request = HTTPClientRequest(url: target.string ?? "")
        if let user = url.user {
            request.setBasicAuth(username: user, password: url.password ?? "")
        }
        return try await OutgoingRequests(silenceLimit: .seconds(10), timeLimit: .seconds(10))
            .withClient(for: request.url) { client in
                try await client.send(request) { response in
                    guard response.status == .ok else {
                        throw OutgoingRequests.Failure(
                            "it answers with status \(response.status.code)"
                        )
                    }
                    var body: [UInt8] = []
                    for try await part in response.body {
                        guard body.count + part.readableBytes <= Self.maximumSize else {
                            throw OutgoingRequests.Failure(
                                "its answer has more than \(Self.maximumSize >> 20) MiB"
                            )
                        }
                        try charge(part.readableBytes)
                        body += part.readableBytesView
                    }
                    return body
                }
            }
    }
}
