internal import Assembly
internal import ClusterMembership
internal import ClusterTransport
internal import ConfigurationText
internal import Credentials
internal import Logging
internal import Machine
internal import Querying
internal import ServiceLifecycle
internal import Settings
internal import StorageSchema

/// How a querier shares large queries with others.
extension ServiceProcess {
    /// The peers of this querier; nil if it shares no queries.
    func peers() -> QuerierPeers? {
        guard settings.roles.querying.largeQuerySize > 0 else { return nil }
        return QuerierPeers { [logger] name, cause in
            logger.warning(
                "another querier did not deliver its part of a query, which was computed here",
                metadata: ["peer": "\(name)", "error": "\(cause)"]
            )
        }
    }

    /// The server that accepts query parts from other queriers, and the service that discovers these queriers.
    func sharing(_ querier: Querier, with peers: QuerierPeers) throws -> [any Service] {
        let listen = settings.rpc.querierAddress(beside: settings.http.listen)
        let key = (0..<2).map { _ in String(UInt64.random(in: .min ... .max), radix: 36) }.joined()
        var transport = transport
        // A short drain is enough. If a query part is left unfinished here, the querier that sent it computes the part
        // itself.
        transport.drainTimeout = .seconds(1)
        // A firewall or a certificate may block a peer permanently, so reconnect slowly.
        transport.longestReconnectDelay = .seconds(5)
        let server = try RPCServer(
            querier: querier.partTaker,
            key: key,
            address: listen.bound().description,
            settings: transport
        )
        return [
            RPCService(server: server, address: listen.description, key: "querier.rpcListen"),
            PeerService(
                server: server,
                host: listen.reachable().host,
                key: key,
                peers: peers,
                store: store.kind,
                membership: settings.roles.membership,
                transport: transport,
                logger: logger
            ),
        ]
    }
}
