internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore

/// The responses of a unary gRPC call, whose result is in the trailers.
enum GRPCResponse {
    /// The size in bytes of the prefix of each message: the compression flag and the length.
    static let prefixSize = 5
    static let contentType = "application/grpc"

    static func success(_ message: [UInt8]) -> Response {
        var body = ByteBuffer(repeating: 0, count: 1)
        body.writeInteger(UInt32(message.count))
        body.writeBytes(message)
        return response(body, trailers: fields(["grpc-status": "0"]))
    }

    /// Makes an error response.
    ///
    /// The response carries the failure's HTTP status, so that metrics and traces record it. ``GRPCStatusMiddleware``
    /// then replaces that status with 200.
    ///
    /// - Parameter details: A `google.rpc.Status`.
    static func failure(_ failure: WriteFailure, details: [UInt8]) -> Response {
        let trailers = fields([
            "grpc-status": "\(failure.rpcCode)",
            "grpc-message": percentEncoded(failure.text),
            "grpc-status-details-bin": Base64.encode(details).filter { $0 != "=" },
        ])
        return failure.completing(response(nil, trailers: trailers))
    }

    private static func response(_ body: ByteBuffer?, trailers: HTTPFields) -> Response {
        Response(
            status: .ok,
            headers: fields([
                "content-type": contentType,
                "grpc-accept-encoding": "identity,gzip,deflate,zstd",
            ]),
            body: ResponseBody { writer in
                if let body { try await writer.write(body) }
                try await writer.finish(trailers)
            }
        )
    }

    private static func fields(_ values: KeyValuePairs<String, String>) -> HTTPFields {
        HTTPFields(
            values.compactMap { name, value in
                HTTPField.Name(name).map { HTTPField(name: $0, value: value) }
            }
        )
    }

    private static func percentEncoded(_ text: String) -> String {
        text.utf8.reduce(into: "") { result, byte in
            if (0x20...0x7e).contains(byte), byte != UInt8(ascii: "%") {
                result.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                result += (byte < 0x10 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
    }
}

/// Sets the HTTP status of every gRPC response to 200, as gRPC requires.
struct GRPCStatusMiddleware: RouterMiddleware {
    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        var response = try await next(request, context)
        // Responses that are not gRPC, such as a cross-origin refusal, keep their status. They have no trailers, so a
        // 200 would look like success.
        if response.headers[.contentType] == GRPCResponse.contentType { response.status = .ok }
        return response
    }
}

extension WriteFailure {
    /// The `google.rpc.Code`, chosen so that an OTLP client retries in the same cases as with the HTTP status.
    var rpcCode: Int {
        switch status {
        case .forbidden: 7  // PERMISSION_DENIED
        // A request that is too large must not be retried. OTLP clients retry RESOURCE_EXHAUSTED only if it comes with
        // a retry delay, and this response has none.
        case .contentTooLarge: 8  // RESOURCE_EXHAUSTED
        case .unsupportedMediaType: 12  // UNIMPLEMENTED
        case .tooManyRequests, .serviceUnavailable: 14  // UNAVAILABLE
        case .unauthorized: 16  // UNAUTHENTICATED
        default: 3  // INVALID_ARGUMENT
        }
    }
}
