import ChunkCoding
import ClusterInterface
import Logging
import MetricsModel
import NIOCore
import NIOPosix
import PromQL
import Querying
import Scheduling
import ServiceLifecycle
import TestSupport
import Testing

@testable import PrometheusAPI

/// The query API on a real socket, with an ingester that does not answer queries for `slow`.
struct LoopbackServer {
    /// An event at the ingester.
    enum Event: Sendable {
        case asked
        case cancelled
    }

    /// The port of the running server.
    let port: Int
    private var events: AsyncStream<Event>.Iterator
    private let services: ServiceGroup

    /// Runs the server while the body runs.
    ///
    /// - Parameters:
    ///   - isStopping: Whether the server tells its clients to go away.
    ///   - deletions: The store of deletion requests; without it, the server has no routes for deletions.
    ///   - protect: Adds TLS to an accepted connection.
    static func run(
        authentication: Authentication = .none(.anonymous),
        isStopping: Bool = false,
        ledger: MemoryLedger = MemoryLedger(),
        deletions: (any DeletionStore)? = nil,
        protect: (@Sendable (any Channel) throws -> Void)? = nil,
        _ body: (inout LoopbackServer) async throws -> Void
    ) async throws {
        let (events, eventSource) = AsyncStream.makeStream(of: Event.self)
        let (ports, portSource) = AsyncStream.makeStream(of: Int.self)
        let server = server(
            SlowIngester(events: eventSource),
            authentication: authentication,
            isStopping: { isStopping },
            ledger: ledger,
            deletions: deletions,
            protect: protect,
            onListening: { portSource.yield($0) }
        )
        let services = ServiceGroup(services: [server], logger: logger)
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await services.run() }
            defer { group.cancelAll() }
            var iterator = ports.makeAsyncIterator()
            let port = try #require(await iterator.next(), "the server did not start")
            var loopback = LoopbackServer(
                port: port,
                events: events.makeAsyncIterator(),
                services: services
            )
            try await body(&loopback)
        }
    }

    /// Begins to stop the server: it takes no more connections.
    func stop() async { await services.triggerGracefulShutdown() }

    /// The next event at the ingester.
    mutating func nextEvent() async -> Event? { await events.next(isolation: #isolation) }

    /// Runs the body with a connection, and closes it afterwards.
    ///
    /// - Parameter receiveBuffer: Size of the client's receive buffer in bytes; nil is the default of the system.
    func connect(
        receiveBuffer: Int? = nil,
        _ body: (inout LoopbackConnection) async throws -> Void
    ) async throws {
        var bootstrap = ClientBootstrap(group: .singletonMultiThreadedEventLoopGroup)
        if let receiveBuffer {
            bootstrap = bootstrap.channelOption(
                .socketOption(.so_rcvbuf),
                value: receiveBuffer
            )
        }
        let channel =
            try await bootstrap
            .connect(host: "127.0.0.1", port: port) { channel in
                channel.eventLoop.makeCompletedFuture {
                    try NIOAsyncChannel<ByteBuffer, ByteBuffer>(
                        wrappingChannelSynchronously: channel,
                        configuration: .init(isOutboundHalfClosureEnabled: true)
                    )
                }
            }
        try await channel.executeThenClose { inbound, outbound in
            var connection = LoopbackConnection(
                inbound: inbound.makeAsyncIterator(),
                outbound: outbound
            )
            try await body(&connection)
        }
    }

    /// A logger that hides errors, because tests end by cancellation, which the framework logs as an error.
    private static var logger: Logger {
        var logger = Logger(label: "test")
        logger.logLevel = .critical
        return logger
    }

    private static func server(
        _ ingester: SlowIngester,
        authentication: Authentication,
        isStopping: @escaping @Sendable () -> Bool,
        ledger: MemoryLedger,
        deletions: (any DeletionStore)?,
        protect: (@Sendable (any Channel) throws -> Void)?,
        onListening: @escaping @Sendable (Int) -> Void
    ) -> HTTPServer {
        var parts = HTTPServer.Parts(
            operations: OperationsAPI(
                title: "A test",
                sources: .init(
                    metrics: { "" },
                    readiness: { (true, "") },
                    configuration: { _, _ in "" },
                    overrides: { _, _ in "" }
                )
            )
        )
        parts.resources = TenantResources(ledger: ledger)
        // The query timeout is longer than any test, so a slow query ends only if its client ends it.
        var settings = QueryingSettings()
        settings.timeout = 3_600_000
        parts.query = QueryAPI(
            querier: Querier(
                settings: settings,
                directory: ingester,
                store: MemoryStore(),
                workers: InlineWorkers()
            ),
            limits: LimitsTable(),
            version: "1",
            now: { 1_700_000_000_000 }
        )
        if let deletions { parts.deletions = parts.query.map { DeletionAPI($0, store: deletions) } }
        return HTTPServer(
            parts: parts,
            authentication: authentication,
            host: "127.0.0.1",
            port: 0,
            hosts: HostPolicy(isLocal: true),
            isStopping: isStopping,
            protect: protect,
            logger: logger,
            onListening: onListening
        )
    }
}

/// A client's connection, as bytes.
struct LoopbackConnection {
    var inbound: NIOAsyncChannelInboundStream<ByteBuffer>.AsyncIterator
    let outbound: NIOAsyncChannelOutboundWriter<ByteBuffer>

    func send(_ text: String) async throws { try await outbound.write(ByteBuffer(string: text)) }

    /// Closes the sending half; answers can still arrive.
    func finishSending() { outbound.finish() }

    /// Everything received until the connection ends.
    mutating func receiveAll() async throws -> ReceivedAnswer {
        var received = ByteBuffer()
        while var part = try await inbound.next(isolation: #isolation) {
            received.writeBuffer(&part)
        }
        return ReceivedAnswer(text: String(buffer: received))
    }

    /// Everything received until the text has arrived `count` times or the connection ends.
    mutating func receive(until text: String, times count: Int = 1) async throws -> String {
        var received = ""
        while received.ranges(of: text).count < count,
            let part = try await inbound.next(isolation: #isolation)
        {
            received += String(buffer: part)
        }
        return received
    }
}

/// An ingester without series that answers requests for the metric `slow` only when they are cancelled.
struct SlowIngester: IngesterClient, IngesterDirectory {
    let events: AsyncStream<LoopbackServer.Event>.Continuation

    func readers() -> ReadSet { ReadSet(only: "slow", client: self) }

    func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        throw IngesterError.notAcceptingWrites(state: "a test")
    }

    func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        await hold(request)
        return []
    }

    func series(_ request: SelectRequest) async throws -> [Labels] {
        await hold(request)
        return []
    }

    func labelNames(_ request: SelectRequest) async throws -> [String] {
        await hold(request)
        return []
    }

    func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        await hold(request)
        return []
    }

    func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        await hold(request)
        return []
    }

    func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] { [] }

    private func hold(_ request: SelectRequest) async {
        guard request.matchers.contains(where: { $0.value == "slow" }) else { return }
        events.yield(.asked)
        try? await hangUntilCancelled()
        events.yield(.cancelled)
    }
}
