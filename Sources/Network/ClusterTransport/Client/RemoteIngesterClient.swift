package import ClusterInterface
package import Logging
internal import MetricsModel
internal import NIOHPACK
internal import Synchronization
internal import Telemetry

/// An ingester in another process.
///
/// All writes share one stream, which stays open; each read is a call of its own. Calls that are made before ``run()``
/// wait until it has started. Besides ``IngesterError``, every call may throw ``TransportError``, and
/// `CancellationError` if its task is cancelled.
package final class RemoteIngesterClient: IngesterClient {
    /// `host:port` of the ingester.
    package let address: String

    let client: CallClient
    let settings: TransportSettings
    /// The headers of all calls.
    let headers: HPACKHeaders
    let positions: (any PositionExchange)?
    private let pushes: PushQueue
    private let logger: Logger
    private let toldMismatch = Mutex(false)
    /// Whether the server of the current stream knows ``TraceMessage``.
    private let takesTraces = Atomic(false)
    /// Whether the server of the current stream knows ``OutdatedRingMessage``.
    private let takesOutdatedRings = Atomic(false)

    /// - Parameters:
    ///   - identity: The ingester that has to answer; nil accepts any ingester at the address.
    ///   - positions: Receives the database position that a response reports, before the caller gets the response.
    /// - Throws: ``TransportError/invalidAddress(_:)``, ``TransportError/unprotected(peer:)``.
    package init(
        address: String,
        identity: IngesterIdentity? = nil,
        positions: (any PositionExchange)? = nil,
        settings: TransportSettings = .init(),
        logger: Logger
    ) throws(TransportError) {
        self.address = address
        self.settings = settings
        self.positions = positions
        var headers = ProtocolVersion.headers
        if let identity { headers.add(contentsOf: identity.headers) }
        self.headers = headers
        var logger = logger
        logger[metadataKey: "peer"] = "\(address)"
        self.logger = logger
        pushes = PushQueue(peer: address, settings: settings)
        let peer = try PeerAddress(address)
        try peer.checkTarget()
        try settings.security.check(peer, address)
        client = CallClient(peer, address: address, settings: settings)
    }

    /// Keeps the connection open until ``shutdown()`` has been called and pending calls have ended.
    ///
    /// Cancelling the task ends all calls at once.
    package func run() async {
        await withTaskGroup(of: Void.self) { expiry in
            expiry.addTask { await self.pushes.expireWrites() }
            await withTaskGroup(of: Void.self) { connections in
                connections.addTask { await self.client.run() }
                await keepStreamOpen()
                client.shutdown()
            }
            pushes.abandon()
            expiry.cancelAll()
        }
    }

    /// Whether a write may succeed.
    ///
    /// The value is true while the push stream is open. It is also true during the first attempt to open the stream or
    /// to reopen a lost one, because writes wait for that attempt. It is false once the ingester is leaving or this
    /// client has been stopped.
    package var isReachable: Bool {
        switch pushes.link {
        case .connecting, .connected: true
        case .closing, .down, .retrying, .stopped: false
        }
    }

    package var unreachableCause: String? {
        switch pushes.link {
        // Prefer the latest connection error to `cause`, which says why the stream ended but not why reconnecting
        // fails.
        case .down(let cause, _), .retrying(let cause): client.failure?.message ?? cause
        case .connecting, .connected, .closing, .stopped: nil
        }
    }

    /// Accepts no more writes; ``run()`` returns once pending calls have ended.
    package func shutdown() { pushes.stop() }

    package func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        try await traced(.calling(IngesterMethod.write.spanName, at: address)) { span in
            try await pushes.write(batch, in: span.map { TraceMessage($0.headers) })
        }
    }

    /// Opens the push stream again and again until the client has been stopped.
    private func keepStreamOpen() async {
        try? await first({ await self.reopenStream() }, { await self.pushes.drained.wait() })
    }

    private func reopenStream() async {
        var failures = 0
        while !Task.isCancelled, pushes.beginConnecting() {
            let (opened, cause) = await pushThroughOneStream()
            pushes.lose(cause: cause)
            if opened { failures = 0 }
            failures += 1
            try? await Task.sleep(for: settings.reconnectDelay(afterFailures: failures))
        }
    }

    /// Runs one push stream until it ends, and returns whether it was ever open and why it ended.
    private func pushThroughOneStream() async -> (opened: Bool, cause: String) {
        // The first attempt to open the stream must fail quickly, because writes wait for it. Once an attempt has
        // failed, writes are rejected immediately, so later attempts can wait for a connection.
        let isRetry = if case .retrying = pushes.link { true } else { false }
        takesTraces.store(false, ordering: .relaxed)
        var headers = headers
        headers.add(name: IngesterMethod.withdrawalsHeader, value: "1")
        headers.add(name: OutdatedRingMessage.header, value: "1")
        if !settings.writesForClients {
            headers.add(name: IngesterMethod.ownWritesHeader, value: "1")
        }
        do {
            return try await client.call(IngesterMethod.write.path, headers, isPatient: isRetry) {
                call in
                await call.onLoop {
                    await withTaskGroup(of: Void.self) { sending in
                        let begun = StopSignal()
                        sending.addTask { await self.send(on: call, begun: begun) }
                        let result = await self.receive(call, begun: begun)
                        // Abandon the call, or the sending task could keep waiting for a server that has stopped
                        // reading.
                        call.abandon()
                        sending.cancelAll()
                        return result
                    }
                }
            }
        } catch {
            logger.debug("ingester cannot be reached", metadata: ["error": "\(error)"])
            return (false, Self.cause(of: error))
        }
    }

    /// Sends writes until no more may be sent on this stream.
    ///
    /// - Parameter begun: Is set when the headers of the response have arrived.
    private func send(on call: RPCCall, begun: StopSignal) async {
        do {
            while let payload = await pushes.nextPayload() {
                if let ring = payload.outdatedRing {
                    // Wait for the server's headers, which say whether the server takes this message.
                    await begun.wait()
                    guard begun.isSet else { return }
                    if takesOutdatedRings.load(ordering: .relaxed) {
                        try await call.send(Payload(OutdatedRingMessage(ring)))
                    }
                }
                if let trace = payload.trace, takesTraces.load(ordering: .relaxed) {
                    try await call.send(Payload(bytes: trace))
                }
                try await call.send(payload)
            }
            try await call.endRequest()
        } catch {
            // Ignore the error, because the receiving task sees it too and reports its cause.
        }
    }

    private func receive(_ call: RPCCall, begun: StopSignal) async -> (opened: Bool, cause: String)
    {
        do {
            let headers = try await call.headers()
            positions?.learn(from: headers)
            takesTraces.store(headers.contains(name: TraceMessage.header), ordering: .relaxed)
            takesOutdatedRings.store(
                headers.contains(name: OutdatedRingMessage.header),
                ordering: .relaxed
            )
            if let mismatch = ProtocolVersion.mismatch(headers) {
                report(mismatch)
                return (false, mismatch)
            }
        } catch {
            return (false, Self.cause(of: error))
        }
        begun.set()
        pushes.connected()
        logger.info("ingester connected")
        let cause: String
        do {
            while let payload = try await call.message() {
                pushes.receive(try payload.decode(PushReply.self))
            }
            cause = "the ingester closed the stream"
        } catch {
            cause = Self.cause(of: error)
        }
        // Fail the pending writes now, without waiting for the sending task to end.
        pushes.lose(cause: cause)
        logger.info("ingester disconnected", metadata: ["error": "\(cause)"])
        return (true, cause)
    }

    private func report(_ mismatch: String) {
        pushes.lose(cause: mismatch)
        // The client keeps reconnecting, because the right ingester may later appear at this address. Until then every
        // attempt finds the same mismatch, so log it only once.
        let isTold = toldMismatch.withLock { told in
            defer { told = true }
            return told
        }
        if !isTold { logger.error("ingester cannot be used", metadata: ["error": "\(mismatch)"]) }
    }

    /// Describes an error; for a ``CallError``, returns only the message and omits the gRPC status code.
    static func cause(of error: any Error) -> String {
        (error as? CallError)?.message ?? String(describing: error)
    }
}
