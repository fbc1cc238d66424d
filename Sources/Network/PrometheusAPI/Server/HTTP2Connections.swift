internal import Hummingbird
internal import HummingbirdCore
internal import HummingbirdHTTP2
internal import Logging
internal import NIOCore
internal import NIOHTTP2
internal import NIOHTTPTypes
internal import Scheduling

/// Serves HTTP/2 connections, with or without TLS, with the same limits and graceful close as HTTP/1.
struct HTTP2Connections: ServerChildChannel {
    typealias Value = HTTP2Channel.Value

    /// The ALPN protocol name.
    static let protocolName = "h2"

    private let connections: HTTP2Channel
    private let ledger: MemoryLedger
    private let isStopping: @Sendable () -> Bool

    /// A SETTINGS frame that raises Hummingbird's limits on the size of request headers.
    ///
    /// The new limits apply once the client has acknowledged the frame.
    private static let limits = HTTP2Frame(
        streamID: .rootStream,
        payload: .settings(
            .settings([
                HTTP2Setting(parameter: .maxHeaderListSize, value: HTTPServer.maximumHeadSize),
                HTTP2Setting(parameter: .maxFrameSize, value: HTTPServer.maximumHeadSize),
            ])
        )
    )

    /// - Parameter isStopping: Whether each connection has to end with its next request.
    init(
        responder: @escaping HTTPChannelHandler.Responder,
        ledger: MemoryLedger,
        isStopping: @escaping @Sendable () -> Bool
    ) {
        connections = HTTP2Channel(
            responder: responder,
            configuration: HTTP2Channel.Configuration(
                idleTimeout: Duration(HTTPServer.idleTimeout),
                streamConfiguration: .init(
                    additionalChannelHandlers: [StreamWatch(), StalledResponses()],
                    idleTimeout: HTTPServer.idleTimeout
                )
            )
        )
        self.ledger = ledger
        self.isStopping = isStopping
    }

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<Value> {
        channel.eventLoop.makeCompletedFuture {
            try channel.pipeline.syncOperations.addHandlers(
                ConnectionMemory(ledger, isHTTP1: false),
                HTTP2Close(isStopping: isStopping),
                HTTP2Windows(ledger)
            )
        }.flatMap {
            connections.setup(channel: channel, logger: logger)
        }.flatMapThrowing { connection in
            let pipeline = channel.pipeline.syncOperations
            try pipeline.addHandler(
                PingFilter(),
                position: .after(try pipeline.handler(type: NIOHTTP2Handler.self))
            )
            channel.writeAndFlush(Self.limits, promise: nil)
            return connection
        }
    }

    func handle(value: Value, logger: Logger) async {
        await connections.handle(value: value, logger: logger)
    }
}

/// Hides the client's pings, which are already acknowledged, from Hummingbird.
///
/// Hummingbird would close the connection after three pings in 30 s, but gRPC clients send one after each response.
private final class PingFilter: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .ping(_, ack: false) = unwrapInboundIn(data).payload { return }
        context.fireChannelRead(data)
    }
}

/// Reports a stream's activity to the handlers of its connection, and lets the stream finish when the server stops.
private final class StreamWatch: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = HTTPRequestPart

    private var memory: ConnectionMemory?
    private var window: HTTP2Windows.Stream?

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        memory?.notePassedOn()
        if case .body(let part) = unwrapInboundIn(data) { window?.notePassedOn(part.readableBytes) }
        context.fireChannelRead(data)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        let connection = context.channel.parent?.pipeline.syncOperations
        memory = try? connection?.handler(type: ConnectionMemory.self)
        window = try? connection?.handler(type: HTTP2Windows.self).window(of: context.channel)
        try? connection?.handler(type: HTTP2Close.self).count(stream: context.channel)
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        // Drop the quiesce event, or Hummingbird would reset the stream before the client has the whole response.
        if !(event is ChannelShouldQuiesceEvent) { context.fireUserInboundEventTriggered(event) }
    }
}
