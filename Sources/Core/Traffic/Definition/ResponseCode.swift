internal import MetricsModel

/// How a request has ended: an HTTP code or a gRPC status, and Envoy's flags, as in `503 UF,URX` or `gRPC 14`.
struct ResponseCode: Sendable {
    var text: String

    init(_ text: String) { self.text = text }

    /// - Parameter flags: Envoy's response flags, separated by commas; `-` if there are none.
    init(code: String, status: String = "", flags: String = "") {
        let isGRPC = !status.isEmpty && (code == "200" || code.isEmpty)
        text = [isGRPC ? "gRPC \(status)" : code, flags == "-" ? "" : flags].filter { !$0.isEmpty }
            .joined(separator: " ")
    }

    /// Classifies the response as a success, a client error or a failure.
    ///
    /// Failures are code 0 (no response), 5xx, and the gRPC statuses that OpenTelemetry defines as server errors.
    var outcome: Flow.Outcome {
        if let status {
            return status == 0
                ? .success : [2, 4, 12, 13, 14, 15].contains(status) ? .failure : .clientError
        }
        // Accept classes such as 5xx too, because some users relabel codes that way.
        guard let code = parts.first.flatMap({ Int($0.lowercased().replacing("xx", with: "00")) })
        else { return .success }
        return code == 0 || code / 100 == 5 ? .failure : code / 100 == 4 ? .clientError : .success
    }

    /// Whether the request never reached its destination, because a proxy answered or refused it.
    var neverArrived: Bool { parts.contains(where: Self.undelivered.contains) }

    /// A human-readable description of the response; empty if neither its code nor any of its flags is known.
    var words: String {
        let code = parts.first ?? ""
        let meaning =
            if let status {
                Self.statuses.indices.contains(status) ? Self.statuses[status] : ""
            } else {
                Self.codes[bytesOf: code] ?? Int(code).flatMap { Self.classes[$0 / 100] } ?? ""
            }
        let reasons = parts.compactMap { Self.flags[bytesOf: $0] }.joined(separator: "; ")
        return [meaning, reasons].filter { !$0.isEmpty }.joined(separator: ": ")
    }

    private var parts: [String] { text.split { $0 == " " || $0 == "," }.map(String.init) }

    private var status: Int? {
        text.hasPrefix("gRPC ") ? parts.dropFirst().first.flatMap { Int($0) } : nil
    }

    private static let undelivered = [
        "CONNECT", "DENY", "DF", "FI", "NC", "NR", "UF", "UH", "UO",
    ]

    private static let classes = [
        1: "informational", 2: "success", 3: "redirection", 4: "client error", 5: "server error",
    ]

    private static let codes: [ByteString: String] = [
        "error": "the span failed", "ok": "success", "unset": "success",
        "0": "no response",
        "400": "bad request",
        "401": "not authenticated",
        "403": "forbidden",
        "404": "not found",
        "408": "request timeout",
        "409": "conflict",
        "413": "request too large",
        "429": "too many requests",
        "500": "internal server error",
        "501": "not implemented",
        "502": "bad gateway",
        "503": "service unavailable",
        "504": "gateway timeout",
    ]

    private static let statuses = [
        "OK", "cancelled", "unknown error", "invalid argument", "deadline exceeded", "not found",
        "already exists", "permission denied", "resource exhausted", "failed precondition",
        "aborted", "out of range", "not implemented", "internal error", "unavailable", "data loss",
        "not authenticated",
    ]

    private static let flags: [ByteString: String] = [
        "CONNECT": "the connection to the destination failed",
        "DC": "the caller closed the connection",
        "DENY": "a policy denied it",
        "DF": "the host name was not resolved",
        "DI": "a delay was injected",
        "DO": "the proxy dropped it under overload",
        "DPE": "the request broke the protocol",
        "DR": "the caller reset the request",
        "DT": "the request or connection lasted too long",
        "FI": "a fault was injected",
        "IH": "a header was invalid",
        "LH": "the local service failed its health check",
        "LR": "the proxy reset the connection",
        "NC": "the proxy does not know the destination",
        "NFCF": "the configuration of a filter was missing",
        "NR": "no route matches",
        "OM": "the proxy was overloaded",
        "RFCF": "the response came from a cache",
        "RL": "a rate limit refused it",
        "RLSE": "the rate limit service failed",
        "SI": "the stream was idle too long",
        "UAEX": "external authorization denied it",
        "UC": "the destination closed the connection",
        "UF": "the connection to the destination failed",
        "UH": "the destination has no healthy pod",
        "UMSDR": "the stream lasted too long",
        "UO": "a circuit breaker refused it",
        "UPE": "the response broke the protocol",
        "UR": "the destination reset the request",
        "URX": "all retries failed",
        "UT": "the destination did not respond in time",
    ]
}
