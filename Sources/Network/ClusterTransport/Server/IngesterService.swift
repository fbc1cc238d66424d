internal import ClusterInterface
internal import MetricsModel
internal import NIOHPACK
internal import Telemetry

/// Passes the calls of clients on to an ingester.
struct IngesterService: CallService {
    let ingester: any IngesterClient
    var admission: (any CallAdmission)?
    var positions: (any PositionExchange)?
    /// Returns the executor for the calls of a tenant.
    let executors: @Sendable (TenantID) -> (any TaskExecutor)?
    /// Returns the executor for a tenant's small writes; nil for the event loop of their connection.
    var shortWorkExecutors: @Sendable (TenantID) -> (any TaskExecutor)? = { _ in nil }
    /// Makes the memory account for one response.
    var accounts: @Sendable (TenantID) -> AnswerMemory.Account = { _ in { _ in } }
    let settings: TransportSettings
    /// Set when clients have to stop sending writes.
    let draining: StopSignal

    func answer(_ call: RPCCall, _ headers: HPACKHeaders) async throws {
        let path = headers.first(name: ":path") ?? ""
        guard let method = IngesterMethod(path: path) else {
            throw CallError(.unimplemented, "this ingester has no method \(path)")
        }
        if let mismatch = ProtocolVersion.mismatch(headers) {
            throw CallError(.failedPrecondition, mismatch)
        }
        // Clients of earlier versions send no identity headers, so their calls skip this check.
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
            if headers.contains(name: OutdatedRingMessage.header) {
                start.add(name: OutdatedRingMessage.header, value: "1")
            }
            call.begin(start, isUrgent: true)
            let receiver = PushReceiver(
                ingester: ingester,
                isFromClients: !headers.contains(name: IngesterMethod.ownWritesHeader),
                takesTraces: takesTraces,
                sendsReceipts: headers.contains(name: IngesterMethod.withdrawalsHeader),
                executors: executors,
                shortWorkExecutors: shortWorkExecutors,
                maximumConcurrentWrites: settings.maximumConcurrentWrites,
                maximumSize: settings.maximumPendingBytes,
                draining: draining
            )
            return try await receiver.serve(call)
        }
        let payload = try await call.onlyMessage()
        // Decode the request on the tenant's executor too, because decoding compiles regular expressions.
        let named = headers.first(name: IngesterMethod.tenantHeader).flatMap { try? TenantID($0) }
        try await withTaskExecutorPreference(executors(named ?? .anonymous)) {
            try await answer(method, payload, headers, start, call)
        }
    }

    /// - Parameter start: The headers of the response.
    private func answer(
        _ method: IngesterMethod,
        _ payload: Payload,
        _ headers: HPACKHeaders,
        _ start: HPACKHeaders,
        _ call: RPCCall
    ) async throws {
        var read = method == .read ? try payload.decode(ReplicaReadMessage.self).read : nil
        var message =
            try read.map { SelectMessage($0.request) } ?? payload.decode(SelectMessage.self)
        let tenant = message.request.tenant
        guard headers[IngesterMethod.tenantHeader].allSatisfy({ $0 == tenant.name }) else {
            throw IngesterError.invalidRequest("the tenants of header and message differ")
        }
        if let limit = headers.first(name: IngesterMethod.limitHeader).flatMap({ Int($0) }),
            limit > 0
        {
            message.request.limit = limit
            read?.request.limit = limit
        }
        if method.readsSamples { try admission?.admit(message.request) }
        call.begin(start, isUrgent: false)
        let span = TraceSpan.call(method.spanName, of: tenant.name, headers: TraceHeaders(headers))
        try await traced(span) { [read, message] _ in
            try await AnswerMemory.charging(accounts(tenant)) {
                guard let read else { return try await answer(method, message, call) }
                try await answer(read, call)
            }
        }
    }

    /// Sends a list in pieces; each piece waits until the client has read most of the earlier pieces.
    func send(_ items: [some ListItem], _ call: RPCCall) async throws {
        for piece in items.pieces(ofSize: settings.pieceSize) {
            try Task.checkCancellation()
            try await call.sendSoon(Payload(ListMessage(piece)))
        }
    }

    static func status(of error: any Error) -> CallError {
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
