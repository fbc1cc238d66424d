internal import JSONCoding
internal import RemoteWrite

/// The encoding of a request, which is also that of its response.
package enum OTLPEncoding: Sendable, CaseIterable {
    case protobuf
    case json

    private static let retryInfoType = "type.googleapis.com/google.rpc.RetryInfo"

    package var contentType: String {
        self == .protobuf ? "application/x-protobuf" : "application/json"
    }

    /// An `ExportMetricsServiceResponse`; it has `partial_success` if points are rejected or there is a message.
    package func response(rejectedPoints: Int = 0, message: String = "") -> [UInt8] {
        guard rejectedPoints > 0 || !message.isEmpty else {
            return self == .protobuf ? [] : Array("{}".utf8)
        }
        switch self {
        case .protobuf:
            var writer = MessageWriter()
            writer.message(1) { partial in
                if rejectedPoints > 0 { partial.varint(1, UInt64(rejectedPoints)) }
                partial.bytes(2, message.utf8)
            }
            return writer.bytes
        case .json:
            // Protobuf's JSON mapping encodes 64-bit integers as strings.
            let partial: JSON = [
                "rejectedDataPoints": String(max(0, rejectedPoints)), "errorMessage": message,
            ]
            return Array((["partialSuccess": partial] as JSON).text().utf8)
        }
    }

    /// Encodes a `google.rpc.Status`, which is the body of every error response.
    ///
    /// - Parameters:
    ///   - code: A gRPC status code.
    ///   - retryAfterSeconds: If given, the delay for a `RetryInfo` detail. Without that detail, gRPC clients do not
    ///     retry a request that has hit a limit.
    package func status(code: Int, message: String, retryAfterSeconds: Int? = nil) -> [UInt8] {
        let delay = retryAfterSeconds.map { max(0, $0) }
        switch self {
        case .protobuf:
            var writer = MessageWriter()
            writer.varint(1, UInt64(clamping: code))
            writer.bytes(2, message.utf8)
            guard let delay else { return writer.bytes }
            writer.message(3) { detail in
                detail.bytes(1, Self.retryInfoType.utf8)
                detail.message(2) { $0.message(1) { $0.varint(1, UInt64(delay)) } }
            }
            return writer.bytes
        case .json:
            let details = delay.map {
                [["@type": Self.retryInfoType, "retryDelay": "\($0)s"] as JSON]
            }
            return Array(
                (["code": code, "message": message, "details": details] as JSON).text().utf8
            )
        }
    }
}
