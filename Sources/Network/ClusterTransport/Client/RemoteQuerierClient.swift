internal import ClusterInterface
package import MetricsModel
internal import NIOHPACK
internal import Telemetry

/// A querier in another process.
package final class RemoteQuerierClient: QuerierClient {
    private let address: String
    private let key: String
    private let client: CallClient
    private let settings: TransportSettings

    /// - Parameter key: The secret that the querier at this address requires from its callers.
    /// - Throws: ``TransportError/invalidAddress(_:)``, ``TransportError/unprotected(peer:)``.
    package init(address: String, key: String, settings: TransportSettings) throws(TransportError) {
        let peer = try PeerAddress(address)
        try peer.checkTarget()
        try settings.security.check(peer, address)
        self.address = address
        self.key = key
        self.settings = settings
        client = CallClient(peer, address: address, settings: settings)
    }

    /// Keeps the connection open until ``shutdown()`` has been called and pending calls have ended.
    package func run() async { await client.run() }

    /// Begins no more calls.
    package func shutdown() { client.shutdown() }

    package var unreachableCause: String? { client.failure?.message }

    package func compute(_ part: [UInt8], for tenant: TenantID) async throws -> [UInt8] {
        try await traced(.calling(QuerierService.spanName, at: address)) { span in
            var headers = IngesterMethod.headers(of: tenant, beside: ProtocolVersion.headers, span)
            headers.add(name: QuerierService.keyHeader, value: key)
            do {
                return try await client.call(
                    QuerierService.path,
                    headers,
                    timeout: settings.readTimeout,
                    message: Payload(QueryPartMessage(part[...])),
                    receive
                )
            } catch let error as CallError {
                throw TransportError.peerFailed(peer: address, cause: error.message)
            }
        }
    }

    private func receive(_ call: RPCCall) async throws -> [UInt8] {
        _ = try await call.headers()
        var result: [UInt8] = []
        let limit = settings.maximumAnswerSize
        while let payload = try await call.message() {
            guard result.count + payload.size <= limit else {
                throw TransportError.tooLarge(peer: address, limit: limit)
            }
            // Charge twice the size, because the array is copied when it grows and when it is decoded.
            try AnswerMemory.charge(2 * payload.size)
            result += try payload.decode(QueryPartMessage.self).bytes
        }
        return result
    }
}
