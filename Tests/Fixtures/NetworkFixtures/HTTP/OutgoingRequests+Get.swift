import AsyncHTTPClient
import NIOCore
import NIOHTTP1

@testable import OutgoingHTTP

extension OutgoingRequests {
    /// The status and the body of a response.
    static func get(
        _ url: String,
        address: String? = nil,
        environment: [String: String] = [:],
        silenceLimit: Duration = .seconds(600),
        timeLimit: Duration = .seconds(600)
    ) async throws -> String {
        let requests = OutgoingRequests(
            environment: environment,
            silenceLimit: silenceLimit,
            timeLimit: timeLimit
        )
        return try await requests.withClient(for: url, address: address) { client in
            try await client.send(HTTPClientRequest(url: url)) { response in
                let body = try await response.body.collect(upTo: 1 << 20)
                return "\(response.status.code) \(String(buffer: body))"
            }
        }
    }
}
