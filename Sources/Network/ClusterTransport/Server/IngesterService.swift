internal import ClusterInterface
internal import MetricsModel
internal import NIOHPACK
internal import Telemetry

/// Passes the calls of clients on to an ingester.
struct IngesterService: Sendable {
    let ingester: any IngesterClient
    var admission: (any CallAdmission)?
    var positions: (any PositionExchange)?
    /// Where the calls for a tenant run.
    let executors: @Sendable (TenantID) -> (any TaskExecutor)?
    let settings: TransportSettings
    /// Set when clients have to stop sending writes.
    let draining: StopSignal

    /// Answers one call; errors go to the client.
    func answer(_ call: Call) async {
        do {
            let headers = try await call.headers()
            guard CallHeaders.areOfGRPC(headers) else {
                return try await call.refuse([":status": "415"])
            }
            try await answer(call, headers)
            try await call.endAnswer(nil)
        } catch {
            // Fails if the client has gone.
            try? await call.endAnswer(Self.status(of: error))
        }
    }

    private func answer(_ call: Call, _ headers: HPACKHeaders) async throws {
        let path = headers.first(name: ":path") ?? ""
        guard let method = IngesterMethod(path: path) else {
            throw CallError(.unimplemented, "this ingester has no method \(path)")
        }
        if let mismatch = ProtocolVersion.mismatch(headers) {
            throw CallError(.failedPrecondition, mismatch)
        }
        // Earlier versions name no ingester.
        if let called = IngesterIdentity(headers),
            let mismatch = admission?.identity.mismatch(with: called, isWrite: method == .write)
        {
            throw CallError(.unavailable, mismatch)
        }
        var start = CallHeaders.answer(custom: ProtocolVersion.headers)
        positions?.tell(in: &start)
        if method == .write {
            let takesTraces = TraceSpan.isEnabled
            if takesTraces { start.add(name: TraceMessage.header, value: "1") }
            call.begin(start, isUrgent: true)
            let receiver = PushReceiver(
                ingester: ingester,
                isFromClients: !headers.contains(name: IngesterMethod.ownWritesHeader),
                takesTraces: takesTraces,
                executors: executors,
                maximumConcurrentWrites: settings.maximumConcurrentWrites,
                maximumSize: settings.maximumPendingBytes,
                draining: draining
            )
            return try await receiver.serve(call)
        }
        let message = try await Self.message(of: call, headers)
        if method.readsSamples { try admission?.admit(message.request) }
        call.begin(start, isUrgent: false)
        let trace = TraceHeaders(headers)
        guard let timeout = CallHeaders.timeout(of: headers) else {
            return try await read(method, message, call, trace)
        }
        try await first(
            { try await read(method, message, call, trace) },
            {
                try await Task.sleep(for: timeout)
                // The client has given up, too (`PROTOCOL-HTTP2`, "Client Cancellation").
                call.abandon()
            }
        )
    }

    private func read(
        _ method: IngesterMethod,
        _ message: SelectMessage,
        _ call: Call,
        _ trace: TraceHeaders
    ) async throws {
        let tenant = message.request.tenant
        try await traced(.call(method.spanName, of: tenant.name, headers: trace)) { _ in
            try await withTaskExecutorPreference(executors(tenant)) {
                try await answer(method, message, call)
            }
        }
    }

    /// Sends a list in pieces; each waits until the client has taken most of those before.
    func send(_ items: [some ListItem], _ call: Call) async throws {
        for piece in items.pieces(ofSize: settings.pieceSize) {
            try Task.checkCancellation()
            try await call.send(Payload(ListMessage(piece)))
        }
    }

    /// The only message of a read; its tenant must match the header.
    private static func message(
        of call: Call,
        _ headers: HPACKHeaders
    ) async throws -> SelectMessage {
        guard let payload = try await call.message() else {
            throw IngesterError.invalidRequest("no message")
        }
        guard try await call.message() == nil else {
            throw IngesterError.invalidRequest("more than one message")
        }
        let message = try payload.decode(SelectMessage.self)
        for tenant in headers[IngesterMethod.tenantHeader]
        where tenant != message.request.tenant.name {
            throw IngesterError.invalidRequest("the tenants of header and message differ")
        }
        return message
    }

    private static func status(of error: any Error) -> CallError {
        if let error = error as? CallError { return error }
        if error is CancellationError { return CallError(.cancelled, "cancelled") }
        let failure = RemoteFailure(error)
        var status =
            switch failure {
            case .ingester(.notAcceptingWrites), .ingester(.notAcceptingReads),
                .ingester(.storageFailed):
                CallError(.unavailable, "unavailable")
            case .ingester(.overloaded): CallError(.resourceExhausted, "overloaded")
            case .ingester(.invalidRequest): CallError(.invalidArgument, "invalid request")
            case .other: CallError(.internalError, "ingester failed")
            }
        status.failure = failure.encoded()
        return status
    }
}
