import NIOCore
import NIOHPACK
import NIOHTTP2
import NIOPosix
import Synchronization
import Testing

@testable import ClusterTransport

/// A client that is not ours: it sends frames of HTTP/2 as a test wants them.
enum ForeignClient {
    private typealias Streams = NIOHTTP2Handler.AsyncStreamMultiplexer<Void>

    /// What a server has sent on one stream.
    struct Answer: Sendable {
        var headers: [HPACKHeaders] = []
        var bytes: [UInt8] = []

        var messages: [[UInt8]] { ForeignFrames.messages(in: bytes).whole }

        /// The code of `grpc-status`; nil if there is none.
        var status: Int? { headers.last?.first(name: "grpc-status").flatMap { Int($0) } }

        var statusMessage: String { headers.last?.first(name: "grpc-message") ?? "" }
    }

    /// Makes one call on a connection of its own.
    ///
    /// - Parameter more: Extra headers, which override required gRPC headers of the same name.
    static func call(
        _ path: String,
        _ messages: [[UInt8]],
        _ more: HPACKHeaders = [:],
        at address: String
    ) async throws -> Answer {
        var headers = headers(path)
        for (name, value, _) in more { headers.replaceOrAdd(name: name, value: value) }
        let (connection, streams) = try await connect(to: address)
        let answer = try await open(headers, messages, on: streams).get()
        try await connection.close()
        return answer
    }

    /// Begins a call, and then reads nothing more from its connection.
    ///
    /// - Returns: The connection.
    static func fallSilent(
        _ path: String,
        after message: [UInt8],
        at address: String
    ) async throws -> any Channel {
        let (connection, streams) = try await connect(to: address)
        _ = try await open(headers(path), [message], on: streams)
        try await connection.setOption(.autoRead, value: false).get()
        return connection
    }

    private static func connect(to address: String) async throws -> (any Channel, Streams) {
        let port = try #require(Int(address.split(separator: ":")[1]))
        let target = try SocketAddress(ipAddress: "127.0.0.1", port: port)
        return try await ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .connect(to: target) { channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    let streams = try pipeline.configureAsyncHTTP2Pipeline(mode: .client) {
                        $0.close()
                    }
                    return (channel, streams)
                }
            }
    }

    private static func open(
        _ headers: HPACKHeaders,
        _ messages: [[UInt8]],
        on streams: Streams
    ) async throws -> EventLoopFuture<Answer> {
        try await streams.openStream { stream in
            stream.eventLoop.makeCompletedFuture {
                let answer = stream.eventLoop.makePromise(of: Answer.self)
                try stream.pipeline.syncOperations.addHandler(Collector(answer))
                for frame in ForeignFrames.request(headers, messages) {
                    stream.writeAndFlush(frame, promise: nil)
                }
                return answer.futureResult
            }
        }
    }

    private static func headers(_ path: String) -> HPACKHeaders {
        [
            ":method": "POST", ":scheme": "http", ":path": path, ":authority": "test",
            "content-type": "application/grpc", "te": "trailers",
        ]
    }

    private final class Collector: ChannelInboundHandler {
        typealias InboundIn = HTTP2Frame.FramePayload

        private var answer = Answer()
        private let promise: EventLoopPromise<Answer>

        init(_ promise: EventLoopPromise<Answer>) { self.promise = promise }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .headers(let frame): answer.headers.append(frame.headers)
            case .data(let frame):
                if case .byteBuffer(let bytes) = frame.data {
                    answer.bytes += bytes.readableBytesView
                }
            default: break
            }
        }

        func channelInactive(context: ChannelHandlerContext) { promise.succeed(answer) }
    }
}

/// A gRPC server, independent of ours, that responds to each message with the messages that a test supplies.
struct ForeignServer {
    typealias Method = @Sendable (_ message: [UInt8]) throws -> [[UInt8]]

    /// What the server does at the end of a request.
    enum Ending {
        case success
        /// Ends the stream without a status.
        case noStatus
        case reset(HTTP2ErrorCode)
        /// Sends a GOAWAY frame which says that the server has not begun this call.
        case excluded
        /// Reads nothing more from this connection.
        case silence
    }

    /// Headers of each answer, besides those that gRPC demands.
    var headers: HPACKHeaders = [:]
    /// The handler of each method; a method without a handler gets the status "unimplemented".
    var methods: [IngesterMethod: Method]
    var ending: @Sendable (IngesterMethod) -> Ending = { _ in .success }
    /// Whether the server reads no messages, so that clients fill the stream's flow-control window.
    var takesNothing = false

    /// Runs the server while the body runs.
    func run(_ body: (_ address: String) async throws -> Void) async throws {
        let listener = try await ServerBootstrap(group: .singletonMultiThreadedEventLoopGroup)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    _ = try channel.pipeline.syncOperations.configureHTTP2Pipeline(
                        mode: .server,
                        connectionConfiguration: .init(),
                        streamConfiguration: .init()
                    ) { stream in
                        stream.eventLoop.makeCompletedFuture {
                            try stream.pipeline.syncOperations.addHandler(Answerer(self))
                        }
                    }
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let port = try #require(listener.localAddress?.port)
        do {
            try await body("127.0.0.1:\(port)")
        } catch {
            try await listener.close()
            throw error
        }
        try await listener.close()
    }

    private final class Answerer: ChannelInboundHandler {
        typealias InboundIn = HTTP2Frame.FramePayload
        typealias OutboundOut = HTTP2Frame.FramePayload

        private let server: ForeignServer
        private var method: IngesterMethod?
        private var bytes: [UInt8] = []

        init(_ server: ForeignServer) { self.server = server }

        func channelActive(context: ChannelHandlerContext) {
            guard server.takesNothing else { return }
            try? context.channel.syncOptions?.setOption(.autoRead, value: false)
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            switch unwrapInboundIn(data) {
            case .headers(let frame):
                let path = frame.headers.first(name: ":path") ?? ""
                method = IngesterMethod(path: path).flatMap { server.methods[$0] == nil ? nil : $0 }
                var headers: HPACKHeaders = [":status": "200", "content-type": "application/grpc"]
                headers.add(contentsOf: method == nil ? ["grpc-status": "12"] : server.headers)
                write(.headers(.init(headers: headers, endStream: method == nil)), context)
            case .data(let frame):
                guard let method, case .byteBuffer(let received) = frame.data else { return }
                bytes += received.readableBytesView
                let messages = ForeignFrames.messages(in: bytes)
                bytes = messages.rest
                for answer in messages.whole.flatMap({ (try? server.methods[method]?($0)) ?? [] }) {
                    write(ForeignFrames.data(answer), context)
                }
                if frame.endStream { end(server.ending(method), context) }
            default: break
            }
        }

        private func end(_ ending: Ending, _ context: ChannelHandlerContext) {
            let connection = context.channel.parent
            switch ending {
            case .success:
                write(.headers(.init(headers: ["grpc-status": "0"], endStream: true)), context)
            case .noStatus: write(ForeignFrames.end, context)
            case .reset(let code): write(.rstStream(code), context)
            case .excluded:
                let option = HTTP2StreamChannelOptions.streamID
                guard let id = try? context.channel.syncOptions?.getOption(option) else { return }
                let last = Int(id) > 2 ? HTTP2StreamID(Int(id) - 2) : .rootStream
                let payload = HTTP2Frame.FramePayload.goAway(
                    lastStreamID: last,
                    errorCode: .noError,
                    opaqueData: nil
                )
                connection?.writeAndFlush(
                    HTTP2Frame(streamID: .rootStream, payload: payload),
                    promise: nil
                )
            case .silence:
                try? connection?.syncOptions?.setOption(.autoRead, value: false)
            }
        }

        private func write(_ frame: HTTP2Frame.FramePayload, _ context: ChannelHandlerContext) {
            context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
        }
    }
}

/// Frames and messages of gRPC, written without the code that is tested.
enum ForeignFrames {
    static func request(
        _ headers: HPACKHeaders,
        _ messages: [[UInt8]]
    ) -> [HTTP2Frame.FramePayload] {
        [.headers(.init(headers: headers))] + messages.map(data) + [end]
    }

    static var end: HTTP2Frame.FramePayload {
        .data(.init(data: .byteBuffer(ByteBuffer()), endStream: true))
    }

    static func data(_ message: [UInt8]) -> HTTP2Frame.FramePayload {
        let size = withUnsafeBytes(of: UInt32(message.count).bigEndian) { Array($0) }
        return .data(.init(data: .byteBuffer(ByteBuffer(bytes: [0] + size + message))))
    }

    static func messages(in bytes: [UInt8]) -> (whole: [[UInt8]], rest: [UInt8]) {
        var whole: [[UInt8]] = []
        var rest = bytes[...]
        while rest.count >= 5 {
            let size = rest.dropFirst().prefix(4).reduce(0) { $0 << 8 | Int($1) }
            guard rest.count >= 5 + size else { break }
            whole.append(Array(rest.dropFirst(5).prefix(size)))
            rest = rest.dropFirst(5 + size)
        }
        return (whole, Array(rest))
    }
}
