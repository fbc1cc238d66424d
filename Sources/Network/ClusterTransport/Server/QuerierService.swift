package import ClusterInterface
internal import MetricsModel
internal import NIOHPACK
internal import Telemetry

/// Passes the calls of other queriers on to the local querier.
struct QuerierService: CallService {
    /// The path of the only method, which takes one ``QueryPartMessage`` and responds with several such messages.
    static let path = "/engram.Querier/Compute"
    /// The name of the method's trace spans on client and server.
    static let spanName = String(path.dropFirst())
    /// The header that carries the secret key of the querier that is called.
    static let keyHeader = "engram-querier-key"

    let querier: any QuerierClient
    let key: String
    let pieceSize: Int

    func answer(_ call: RPCCall, _ headers: HPACKHeaders) async throws {
        guard headers.first(name: ":path") == Self.path else {
            throw CallError(.unimplemented, "this is a querier, which has only \(Self.path)")
        }
        guard isKey(headers.first(name: Self.keyHeader) ?? "") else {
            throw CallError(.unavailable, "the call is meant for another querier")
        }
        let tenant = try TenantID(headers.first(name: IngesterMethod.tenantHeader) ?? "")
        let part = Array(try await call.onlyMessage().decode(QueryPartMessage.self).bytes)
        let span = TraceSpan.call(Self.spanName, of: tenant.name, headers: TraceHeaders(headers))
        let result = try await traced(span) { _ in try await querier.compute(part, for: tenant) }
        call.begin(CallHeaders.answer(custom: ProtocolVersion.headers), isUrgent: false)
        for start in stride(from: 0, to: result.count, by: pieceSize) {
            try await call.sendSoon(Payload(QueryPartMessage(result[start...].prefix(pieceSize))))
        }
    }

    /// Compares a text with the key in constant time.
    private func isKey(_ text: String) -> Bool {
        zip(text.utf8, key.utf8).reduce(text.utf8.count ^ key.utf8.count) { $0 | Int($1.0 ^ $1.1) }
            == 0
    }

    static func status(of error: any Error) -> CallError { CallError(.internalError, "\(error)") }
}

extension RPCServer {
    /// Creates the server of a querier, which answers the calls of ``RemoteQuerierClient``.
    ///
    /// - Parameter key: A secret that callers have to know.
    package convenience init(
        querier: any QuerierClient,
        key: String,
        address: String,
        settings: TransportSettings
    ) throws(TransportError) {
        try self.init(address: address, settings: settings) { _ in
            QuerierService(querier: querier, key: key, pieceSize: settings.pieceSize)
        }
    }
}
