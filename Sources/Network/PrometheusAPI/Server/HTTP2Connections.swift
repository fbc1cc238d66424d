internal import Hummingbird
internal import HummingbirdCore
internal import HummingbirdHTTP2
internal import Logging
internal import NIOCore
internal import NIOHTTP2
internal import NIOHTTPTypes
internal import Scheduling

/// Connections of HTTP/2, with or without TLS, which have the limits of HTTP/1 and end as gracefully.
struct HTTP2Connections: ServerChildChannel {
    typealias Value = HTTP2Channel.Value

    /// The name in the handshake of TLS.
    static let protocolName = "h2"

    private let connections: HTTP2Channel
    private let ledger: MemoryLedger
    private let isStopping: @Sendable () -> Bool

    /// Allows larger heads of requests than the framework, once the client has confirmed it.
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
                    additionalChannelHandlers: [StreamWatch()],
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

/// Hides the client's pings, which are answered already, from the framework.
///
/// It would close the connection after three of them in 30 s, but clients of gRPC send one after each response.
private final class PingFilter: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if case .ping(_, ack: false) = unwrapInboundIn(data).payload { return }
        context.fireChannelRead(data)
    }
}

/// Tells the connection of a stream that it is in use, and lets the stream end by itself when the server stops.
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
        // The framework would reset the stream while the end of its response still waits for the client.
        if !(event is ChannelShouldQuiesceEvent) { context.fireUserInboundEventTriggered(event) }
    }
}
