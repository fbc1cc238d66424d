internal import HTTPTypes
internal import Hummingbird
internal import HummingbirdCore
internal import HummingbirdHTTP2
internal import Logging
internal import NIOCore
internal import NIOTLS
internal import Scheduling

/// Serves HTTP/2 or HTTP/1 as the client chooses: by ALPN with TLS, or else by its first bytes.
struct NegotiatedConnections: ServerChildChannel {
    enum Version: Sendable {
        case http1(WatchedConnections.Value)
        case http2(HTTP2Connections.Value)
    }

    struct Value: ServerChildChannelValue {
        /// The negotiated HTTP version; the future completes once the client has chosen.
        let version: EventLoopFuture<Version>
        let channel: any Channel
    }

    /// Adds TLS to a connection; nil for connections without TLS.
    let protect: (@Sendable (any Channel) throws -> Void)?
    let http1: WatchedConnections
    let http2: HTTP2Connections
    var crowd = CrowdedClose.Crowd()

    /// The timeout for a TLS handshake; without it, a silent client would hold its connection forever.
    private static let handshakeTimeout = TimeAmount.seconds(10)

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        channel.eventLoop.makeCompletedFuture {
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(CrowdedClose(crowd))
            if let protect {
                try protect(channel)
            } else {
                try pipeline.addHandler(PrefaceReader())
            }
            let negotiation = NIOTypedApplicationProtocolNegotiationHandler<Version> {
                [http1, http2] result, channel in
                if case .negotiated(HTTP2Connections.protocolName) = result {
                    return http2.setup(channel: channel, logger: logger).map { .http2($0) }
                }
                return http1.setup(channel: channel, logger: logger).map { .http1($0) }
            }
            try pipeline.addHandler(negotiation)
            let version = negotiation.protocolNegotiationResult
            // Without TLS, allow more time, because proxies open connections before they have requests to send.
            let timeout = protect == nil ? HTTPServer.idleTimeout : Self.handshakeTimeout
            let timer = channel.eventLoop.scheduleTask(in: timeout) { channel.close(promise: nil) }
            version.whenComplete { _ in timer.cancel() }
            return Value(version: version, channel: channel)
        }
    }

    func handle(value: Value, logger: Logger) async {
        // The error is ignored, because the code that adds TLS to the connection reports failed handshakes.
        let version = await withTaskCancellationHandler {
            try? await value.version.get()
        } onCancel: {
            value.channel.close(promise: nil)
        }
        switch version {
        case .http1(let connection): await http1.handle(value: connection, logger: logger)
        case .http2(let connection): await http2.handle(value: connection, logger: logger)
        case nil: break
        }
    }
}

extension HTTPServerBuilder {
    /// Sets up the server for both HTTP/1 and HTTP/2 connections.
    ///
    /// - Parameters:
    ///   - protect: Adds TLS to an accepted connection; nil for connections without TLS.
    ///   - http1: The limits of HTTP/1.
    ///   - isStopping: Whether the server is shutting down.
    static func negotiating(
        protect: (@Sendable (any Channel) throws -> Void)?,
        http1: HTTP1Channel.Configuration,
        ledger: MemoryLedger,
        crowd: CrowdedClose.Crowd,
        isStopping: @escaping @Sendable () -> Bool
    ) -> HTTPServerBuilder {
        HTTPServerBuilder { router in
            let responder: HTTPChannelHandler.Responder = { request, writer, channel in
                let request = ExpectedBody.answering(request, on: channel)
                try await router(request.withKnownMethod, writer, channel)
            }
            return NegotiatedConnections(
                protect: protect,
                http1: WatchedConnections(
                    HTTP1Channel(responder: responder, configuration: http1),
                    ledger: ledger,
                    isStopping: isStopping
                ),
                http2: HTTP2Connections(
                    responder: responder,
                    ledger: ledger,
                    isStopping: isStopping
                ),
                crowd: crowd
            )
        }
    }
}

extension Request {
    /// The request with a method that the router knows.
    ///
    /// An unknown method, such as PROPFIND, is replaced by TRACE, which no route accepts.
    fileprivate var withKnownMethod: Request {
        guard !Router<APIContext>.methods.contains(method) else { return self }
        var head = head
        head.method = .trace
        return Request(head: head, body: body)
    }
}
