internal import AsyncHTTPClient
internal import NIOCore
internal import NIOHTTP1
internal import OutgoingHTTP
internal import Telemetry

/// Posts batches of spans to their receiver.
struct SpanTransport: Sendable {
    /// The receiver has answered with an error.
    struct Refusal: Error, CustomStringConvertible {
        let status: UInt
        /// The retry delay that the receiver asks for (OTLP, "Throttling").
        var retryAfter: Duration?

        /// Whether the same request may succeed later (OTLP, "Retryable Response Codes").
        var isTemporary: Bool { [429, 502, 503, 504].contains(status) }

        var description: String {
            let hint =
                [404, 415].contains(status) ? "; check tracing.endpoint and tracing.format" : ""
            return "the receiver answered with status \(status)" + hint
        }
    }

    /// The error for an endpoint that serves a web page, such as the port of Jaeger's UI.
    struct WebPage: Error, CustomStringConvertible {
        let description = "the receiver answered with a web page; check tracing.endpoint"
    }

    let endpoint: TraceEndpoint
    let settings: TracingSettings
    /// The attributes of the process, which all spans share.
    let resource: [NamedText]

    /// The maximum number of bytes that are read from a response.
    private static let maximumResponseSize = 64 << 10

    func withClient(_ body: (OutgoingRequests.Client) async -> Void) async {
        let requests = OutgoingRequests(silenceLimit: settings.timeout, timeLimit: settings.timeout)
        // Ignore the error, because it can only come from closing the connections.
        try? await requests.withClient(for: endpoint.url(for: settings.format), body)
    }

    /// - Returns: The number of spans that the receiver has rejected although it accepted the request.
    func send(_ spans: [FinishedSpan], with client: OutgoingRequests.Client) async throws -> Int {
        let format = settings.format
        return try await client.send(request(spans)) { response in
            let body = try? await response.body.collect(upTo: Self.maximumResponseSize)
            let status = response.status.code
            guard (200..<300).contains(status) else {
                let seconds = response.headers.first(name: "retry-after").flatMap { UInt32($0) }
                throw Refusal(status: status, retryAfter: seconds.map { .seconds(min($0, 600)) })
            }
            let start = body.map {
                String(decoding: $0.readableBytesView.prefix(14), as: UTF8.self)
            }
            if ["<!doctype html", "<html"].contains(where: (start ?? "").lowercased().hasPrefix) {
                throw WebPage()
            }
            guard format == .otlp, let body else { return 0 }
            return min(spans.count, OTLPMessages.rejectedCount(in: Array(body.readableBytesView)))
        }
    }

    private func request(_ spans: [FinishedSpan]) -> HTTPClientRequest {
        var request = HTTPClientRequest(url: endpoint.url(for: settings.format))
        request.method = .POST
        if let user = endpoint.user {
            request.setBasicAuth(username: user, password: endpoint.password ?? "")
        }
        for header in settings.headers {
            request.headers.replaceOrAdd(name: header.name, value: header.value)
        }
        request.headers.replaceOrAdd(name: "content-type", value: settings.format.contentType)
        // Turn sampling off, or a sidecar proxy would trace the requests that send traces.
        request.headers.replaceOrAdd(name: "b3", value: "0")
        let body =
            switch settings.format {
            case .otlp: OTLPMessages.request(spans, of: resource)
            case .zipkin: ZipkinJSON.request(spans, of: resource)
            }
        request.body = .bytes(ByteBuffer(bytes: body))
        return request
    }
}
