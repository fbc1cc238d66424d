import Foundation
package import TestSupport

/// A client for the query API of Engram or Prometheus.
package struct QueryClient: Sendable {
    package var port: Int
    package var prefix: String
    package var tenant: String?

    package init(port: Int, prefix: String = "/prometheus", tenant: String? = nil) {
        self.port = port
        self.prefix = prefix
        self.tenant = tenant
    }

    /// The series of an answer, in a fixed order.
    ///
    /// - Parameter time: milliseconds since the Unix epoch.
    package func instant(_ expression: String, at time: Int64) throws -> [QueryAnswer.Series] {
        try series("/api/v1/query", [("query", expression), ("time", Self.seconds(time))])
    }

    /// - Parameters:
    ///   - range: milliseconds since the Unix epoch, both ends included.
    ///   - step: seconds.
    package func range(
        _ expression: String,
        _ range: ClosedRange<Int64>,
        step: Int
    ) throws -> [QueryAnswer.Series] {
        try series(
            "/api/v1/query_range",
            [
                ("query", expression), ("start", Self.seconds(range.lowerBound)),
                ("end", Self.seconds(range.upperBound)), ("step", String(step)),
            ]
        )
    }

    /// The stored samples of a selector, with both ends of the range included.
    package func samples(
        _ selector: String,
        _ range: ClosedRange<Int64>
    ) throws -> [QueryAnswer.Series] {
        let length = range.upperBound - range.lowerBound + 1
        return try instant("\(selector)[\(length)ms]", at: range.upperBound)
    }

    /// Sends a GET request to a path of the API, and returns the response without decoding it.
    package func get(_ path: String, _ parameters: [(String, String)] = []) throws -> HTTPAnswer {
        // The client's timeout is longer than the server's default query timeout. A slow query thus ends with the
        // server's error, and the client times out only if the server hangs.
        try HTTPConnection.send(
            HTTPRequest.get(prefix + path, parameters).tenant(tenant),
            port: port,
            timeout: 150
        )
    }

    private func series(
        _ path: String,
        _ parameters: [(String, String)]
    ) throws -> [QueryAnswer.Series] {
        let answer = try get(path, parameters)
        guard answer.status == 200 else {
            throw TestSupportError("\(parameters): \(answer.status) \(answer.text.prefix(500))")
        }
        let decoded = try JSONDecoder().decode(QueryAnswer.self, from: Data(answer.body))
        if let warnings = decoded.warnings, !warnings.isEmpty {
            throw TestSupportError("\(parameters): warnings \(warnings)")
        }
        return decoded.sorted
    }

    package static func seconds(_ milliseconds: Int64) -> String {
        let rest = String(1000 + milliseconds % 1000).dropFirst()
        return "\(milliseconds / 1000).\(rest)"
    }
}
