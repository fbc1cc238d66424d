internal import ClusterInterface
internal import NIOHPACK

/// Answers the calls of one gRPC service.
protocol CallService: Sendable {
    /// Handles a call and sends the whole response, except for the final status.
    func answer(_ call: RPCCall, _ headers: HPACKHeaders) async throws

    /// Converts an error that was thrown while handling a call into a gRPC status.
    static func status(of error: any Error) -> CallError
}

extension CallService {
    /// Answers one call; errors go to the client.
    func answer(_ call: RPCCall) async {
        do {
            let headers = try await call.headers()
            guard CallHeaders.areOfGRPC(headers) else { return call.refuse([":status": "415"]) }
            try await answer(call, headers)
            call.endAnswer(nil)
        } catch is CancellationError {
            call.endAnswer(CallError(.cancelled, "cancelled"))
        } catch {
            call.endAnswer(error as? CallError ?? Self.status(of: error))
        }
    }
}

extension RPCCall {
    /// Waits for a request that is one message.
    func onlyMessage() async throws -> Payload {
        guard let payload = try await message() else {
            throw IngesterError.invalidRequest("no message")
        }
        guard try await message() == nil else {
            throw IngesterError.invalidRequest("more than one message")
        }
        return payload
    }
}
