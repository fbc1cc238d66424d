internal import ClusterInterface
internal import MetricsModel
internal import NIOHPACK
internal import Telemetry

extension RemoteIngesterClient {
    /// Calls a method that returns a list in pieces, and joins the pieces.
    func read<Item: ListItem>(
        _ method: IngesterMethod,
        _ message: SelectMessage
    ) async throws -> [Item] {
        try await call(method, message, for: message.request) { try await self.collect($0) }
    }

    /// Passes the selected series to `take`, piece by piece.
    ///
    /// The next piece is read only after `take` has returned, and the ingester waits meanwhile.
    ///
    /// - Throws: ``CallError`` if the ingester does not know the method.
    func stream(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        try await call(.streamSeries, SelectMessage(request), for: request) { call in
            var pieces = SeriesPieceCount()
            var size = 0
            while let payload = try await call.message() {
                size += payload.size
                guard size <= self.settings.maximumAnswerSize else {
                    throw TransportError.tooLarge(
                        peer: self.address,
                        limit: self.settings.maximumAnswerSize
                    )
                }
                let piece = try payload.decode(SeriesPieceMessage.self)
                try pieces.take(piece)
                if !piece.series.isEmpty { try await take(piece.series) }
            }
            guard pieces.isComplete else {
                throw TransportError.disconnected(
                    peer: self.address,
                    cause: "the response ended before its last piece"
                )
            }
        }
    }

    /// Calls the method `Read`, and passes each piece of the response to `take`.
    ///
    /// The total size of the pieces is not limited here, so `take` has to limit it.
    ///
    /// - Throws: ``CallError`` if the ingester does not know the method.
    func stream(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        try await call(.read, ReplicaReadMessage(read), for: read.request) { call in
            var count: UInt64 = 0
            while let payload = try await call.message() {
                switch try payload.decode(ReplicaAnswerMessage.self) {
                case .piece(let piece): try await take(piece)
                case .end(let end, let told):
                    guard told == count, try await call.message() == nil else {
                        throw RPCMessageError.invalidField("pieces", found: told)
                    }
                    return end
                }
                count += 1
            }
            throw TransportError.disconnected(
                peer: self.address,
                cause: "the response ended before its last piece"
            )
        }
    }

    /// Calls a method whose request is one message.
    private func call<Result: Sendable>(
        _ method: IngesterMethod,
        _ message: some WireMessage,
        for request: SelectRequest,
        _ receive: (RPCCall) async throws -> Result
    ) async throws -> Result {
        guard message.encodedSize <= settings.maximumMessageSize else {
            throw TransportError.tooLarge(peer: address, limit: settings.maximumMessageSize)
        }
        return try await traced(.calling(method.spanName, at: address)) { span in
            do {
                return try await client.call(
                    method.path,
                    IngesterMethod.headers(
                        of: request.tenant,
                        limit: request.limit,
                        beside: headers,
                        span
                    ),
                    timeout: settings.readTimeout,
                    message: Payload(message)
                ) { call in
                    let start = try await call.headers()
                    positions?.learn(from: start)
                    if let mismatch = ProtocolVersion.mismatch(start) {
                        throw TransportError.notSupported(peer: address, cause: mismatch)
                    }
                    return try await receive(call)
                }
            } catch {
                throw translated(error, of: method)
            }
        }
    }

    private func collect<Item: ListItem>(
        _ call: RPCCall
    ) async throws -> [Item] {
        var items: [Item] = []
        var size = 0
        let limit = settings.maximumAnswerSize
        while let payload = try await call.message() {
            size += payload.size
            guard size <= limit else { throw TransportError.tooLarge(peer: address, limit: limit) }
            try AnswerMemory.charge(payload.size)
            let piece = try payload.decode(ListMessage<Item>.self).items
            // Most items have their own heap allocation, so charge 32 extra bytes for each.
            try AnswerMemory.charge(piece.count * (MemoryLayout<Item>.stride + 32))
            items.appendPiece(piece)
        }
        return items
    }

    /// Converts the error of a failed read.
    private func translated(_ error: any Error, of method: IngesterMethod) -> any Error {
        if Task.isCancelled { return CancellationError() }
        if let error = error as? RPCMessageError {
            return TransportError.invalidAnswer(peer: address, cause: error.description)
        }
        guard let error = error as? CallError else { return error }
        if let bytes = error.failure {
            switch Result(catching: { () throws(RPCMessageError) in
                try RemoteFailure(decoding: bytes)
            })
            {
            case .success(.ingester(let failure)): return failure
            case .success(.other(let cause)):
                return TransportError.peerFailed(peer: address, cause: cause)
            case .failure(let error):
                return TransportError.invalidAnswer(peer: address, cause: error.description)
            }
        }
        let cause = error.message
        switch error.code {
        case .unimplemented where method == .streamSeries || method == .read: return error
        // An ingester cancels a read only when the read's deadline has passed, so `cancelled` means a timeout too.
        case .deadlineExceeded, .cancelled:
            return TransportError.timedOut(peer: address, after: settings.readTimeout)
        case .unavailable: return TransportError.unavailable(peer: address, cause: cause)
        case .unimplemented, .failedPrecondition:
            return TransportError.notSupported(peer: address, cause: cause)
        case .resourceExhausted:
            return TransportError.tooLarge(peer: address, limit: settings.maximumMessageSize)
        default: return TransportError.peerFailed(peer: address, cause: cause)
        }
    }
}
