internal import NIOCore
internal import Synchronization

/// Closes an idle connection while the server is near its connection limit.
///
/// Otherwise the idle connections and stalled uploads of one client would make all other clients wait.
final class CrowdedClose: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = IOData

    /// The shared flag that says whether the server is near its connection limit.
    final class Crowd: Sendable {
        let isLarge = Atomic(false)
    }

    /// The time between checks; a connection without traffic from one check to the next counts as silent.
    static let interval = TimeAmount.seconds(1)

    private let crowd: Crowd
    private var hadTraffic = true
    private var timer: Scheduled<Void>?

    init(_ crowd: Crowd) { self.crowd = crowd }

    func handlerAdded(context: ChannelHandlerContext) { checkLater(context) }

    func handlerRemoved(context: ChannelHandlerContext) { timer?.cancel() }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        hadTraffic = true
        context.fireChannelRead(data)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        hadTraffic = true
        context.write(data, promise: promise)
    }

    private func checkLater(_ context: ChannelHandlerContext) {
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: Self.interval) { [self] in
            let isSilent = !exchange(&hadTraffic, with: false)
            guard isSilent, crowd.isLarge.load(ordering: .relaxed), !Self.isOwed(context.channel)
            else { return checkLater(context) }
            context.close(promise: nil)
        }
    }

    /// Whether a response is still being prepared or sent on the connection.
    private static func isOwed(_ channel: any Channel) -> Bool {
        let pipeline = channel.pipeline.syncOperations
        return (try? pipeline.handler(type: GracefulClose.self).isAnswering)
            ?? (try? pipeline.handler(type: HTTP2Close.self).hasStreams) ?? false
    }
}
