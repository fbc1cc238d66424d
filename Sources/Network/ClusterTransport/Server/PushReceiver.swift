internal import ClusterInterface
internal import MetricsModel
internal import Telemetry

/// The server side of one push stream.
struct PushReceiver: Sendable {
    let ingester: any IngesterClient
    /// Whether the samples come from external clients; false for samples that a querier produced, such as rule results.
    let isFromClients: Bool
    /// Whether the client was told that it may send ``TraceMessage``.
    let takesTraces: Bool
    /// Whether the client asked for a receipt in each reply; a receipt is a number with which it can undo the write.
    let sendsReceipts: Bool
    /// Returns the executor that processes a tenant's large batches.
    let executors: @Sendable (TenantID) -> (any TaskExecutor)?
    /// Returns the executor for a tenant's small batches.
    ///
    /// If it returns nil, the batch runs on the thread of the connection. That avoids two thread switches: one to the
    /// executor, and one back to the connection to send the reply.
    let shortWorkExecutors: @Sendable (TenantID) -> (any TaskExecutor)?
    /// Maximum number of batches of this stream that are processed at the same time; reading pauses at this limit.
    let maximumConcurrentWrites: Int
    /// The maximum total size in bytes of the batches being processed; a single batch may be larger.
    let maximumSize: Int
    /// Set when the client has to stop sending.
    let draining: StopSignal

    /// The maximum size in bytes of a small batch, which can be stored within about a millisecond.
    private static let smallSize = 128 << 10

    /// Answers each batch, in any order, until the client ends the request.
    ///
    /// - Throws: If the connection breaks, or if a message is invalid.
    func serve(_ call: RPCCall) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask {
                await draining.wait()
                // Ignore a failed send: if the client has gone, the reading task notices it.
                if draining.isSet { try? await call.send(Payload(PushReply.goodbye)) }
            }
            try await call.onLoop { try await answer(call) }
            group.cancelAll()
        }
    }

    private func answer(_ call: RPCCall) async throws {
        try await withThrowingTaskGroup(of: Int.self) { group in
            var (running, runningSize) = (0, 0)
            var nextTrace = TraceHeaders()
            var nextRing: OutdatedRing?
            while let payload = try await call.message() {
                if takesTraces, payload.kind == TraceMessage.kind {
                    nextTrace = try Self.message(TraceMessage.self, in: payload).headers
                    continue
                }
                if payload.kind == OutdatedRingMessage.kind {
                    nextRing = try Self.message(OutdatedRingMessage.self, in: payload).ring
                    continue
                }
                let size = payload.size
                while running == maximumConcurrentWrites || runningSize + size > maximumSize,
                    let ended = try await group.next()
                {
                    running -= 1
                    runningSize -= ended
                }
                let message = try Self.message(PushMessage.self, in: payload)
                let (trace, ring) = (nextTrace, nextRing.take())
                nextTrace = TraceHeaders()
                running += 1
                runningSize += size
                let tenant = message.batch.tenant
                let executor =
                    size <= Self.smallSize
                    ? shortWorkExecutors(tenant) : executors(tenant) ?? globalConcurrentExecutor
                group.addTask(executorPreference: executor) {
                    try await call.send(
                        Payload(await reply(to: message, ring: ring, in: trace))
                    )
                    return size
                }
            }
            try await group.waitForAll()
        }
    }

    private func reply(
        to message: PushMessage,
        ring: OutdatedRing?,
        in trace: TraceHeaders
    ) async -> PushReply {
        var batch = message.batch
        batch.isFromClient = isFromClients
        batch.outdatedRing = ring
        do {
            let span = TraceSpan.call(
                IngesterMethod.write.spanName,
                of: batch.tenant.name,
                headers: trace
            )
            var answer = try await traced(span) { _ in try await ingester.write(batch) }
            if !sendsReceipts { answer.receipt = nil }
            return .answer(sequence: message.sequence, answer)
        } catch {
            return .failure(sequence: message.sequence, RemoteFailure(error))
        }
    }

    /// - Throws: If the message is invalid; later messages of the stream are then not trusted either.
    private static func message<Message: WireMessage>(
        _ type: Message.Type,
        in payload: Payload
    ) throws -> Message {
        do throws(RPCMessageError) {
            return try payload.decode(type)
        } catch {
            let code: CallError.Code = error.isOfOtherVersion ? .unimplemented : .invalidArgument
            throw CallError(code, error.description)
        }
    }
}
