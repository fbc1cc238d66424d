internal import NIOHPACK

/// The headers at the start and at the end of a call (gRPC's `PROTOCOL-HTTP2`, "Requests" and "Responses").
enum CallHeaders {
    /// The trailer that carries an encoded ``RemoteFailure``, sent with the status of a failed call.
    static let failure = "engram-failure-bin"

    private static let contentType = "application/grpc"

    /// Builds the headers of a request ("Request-Headers").
    ///
    /// - Parameters:
    ///   - authority: `host:port` of the server.
    ///   - custom: Engram's own headers, which are added to those of gRPC.
    static func request(
        path: String,
        authority: String,
        hasTLS: Bool,
        timeout: Duration?,
        custom: HPACKHeaders
    ) -> HPACKHeaders {
        var headers: HPACKHeaders = [
            ":method": "POST",
            ":scheme": hasTLS ? "https" : "http",
            ":path": path,
            ":authority": authority,
        ]
        if let timeout {
            headers.add(name: "grpc-timeout", value: HeaderEncoding.timeout(timeout))
        }
        headers.add(name: "content-type", value: contentType)
        headers.add(name: "te", value: "trailers")
        headers.add(contentsOf: custom)
        return headers
    }

    /// How long the client waits for the response; nil if it does not say.
    static func timeout(of request: HPACKHeaders) -> Duration? {
        request.first(name: "grpc-timeout").flatMap(HeaderEncoding.duration(timeout:))
    }

    /// Whether the headers belong to a gRPC request or response.
    ///
    /// A server answers any other request with the HTTP status 415.
    static func areOfGRPC(_ headers: HPACKHeaders) -> Bool {
        headers.first(name: "content-type")?.hasPrefix(contentType) == true
    }

    /// Builds the initial headers of a response ("Response-Headers").
    static func answer(custom: HPACKHeaders) -> HPACKHeaders {
        var headers: HPACKHeaders = [":status": "200", "content-type": contentType]
        headers.add(contentsOf: custom)
        return headers
    }

    /// Builds the "Trailers" of a response, or "Trailers-Only" if nothing was sent before.
    ///
    /// - Parameter error: The error to report; nil for success.
    static func trailers(_ error: CallError?, isWholeAnswer: Bool) -> HPACKHeaders {
        var trailers = isWholeAnswer ? answer(custom: [:]) : [:]
        trailers.add(name: "grpc-status", value: "\(error?.code.rawValue ?? 0)")
        guard let error else { return trailers }
        // Truncate the message, because receivers accept at most 16 KiB of headers.
        let message = String(error.message.prefix(RemoteFailure.maximumTextSize))
        trailers.add(name: "grpc-message", value: HeaderEncoding.percentEncoded(message))
        if let bytes = error.failure {
            trailers.add(name: failure, value: HeaderEncoding.base64(bytes))
        }
        return trailers
    }

    /// Returns an error if the headers do not begin a gRPC response; otherwise nil.
    static func fault(ofAnswer headers: HPACKHeaders) -> CallError? {
        let status = headers.first(name: ":status") ?? "none"
        guard status == "200" else {
            let code: CallError.Code =
                switch status {
                case "404": .unimplemented
                case "429", "502", "503", "504": .unavailable
                default: .unknown
                }
            return CallError(code, "the response has the HTTP status \(status)")
        }
        return areOfGRPC(headers) ? nil : CallError(.unknown, "the response is not gRPC")
    }

    /// The error that trailers report; nil for success.
    static func error(in trailers: HPACKHeaders) -> CallError? {
        guard let text = trailers.first(name: "grpc-status"), let number = Int(text) else {
            let isWholeAnswer = trailers.contains(name: ":status")
            return isWholeAnswer ? fault(ofAnswer: trailers) ?? noStatus : noStatus
        }
        guard number != 0 else { return nil }
        let message = trailers.first(name: "grpc-message") ?? ""
        var error = CallError(
            CallError.Code(rawValue: number) ?? .unknown,
            HeaderEncoding.percentDecoded(message)
        )
        error.failure = trailers.first(name: failure).flatMap(HeaderEncoding.bytes(base64:))
        return error
    }

    private static var noStatus: CallError {
        CallError(.unknown, "the response ended without a valid status")
    }
}
