internal import Assembly
internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import ConfigurationText
internal import Logging
internal import Machine
internal import Querying
internal import ServiceLifecycle
internal import StorageSchema

/// Publishes the address at which this querier accepts query parts, and keeps a connection to every other querier.
///
/// Each querier holds a lease whose `holder` field contains its address, its key and its build.
struct PeerService: Service {
    let server: RPCServer
    /// The host at which other machines reach this querier's server.
    let host: String
    /// The secret that other queriers need in order to call this one.
    ///
    /// It is safe to publish in the store, because anyone who can read the store can also read all samples.
    let key: String
    let peers: QuerierPeers
    let store: any SQLStore
    let membership: MembershipSettings
    let transport: TransportSettings
    let logger: Logger

    private static let leasePrefix = "query-peers/"

    func run() async throws {
        let port = NetworkAddress((try? await server.listeningAddress) ?? "")?.port ?? 0
        let address = NetworkAddress(host: host, port: port).description
        let presence = ProcessPresence(
            leasePrefix: Self.leasePrefix,
            holder: "\(address) \(key) \(BuildInformation.summary)",
            settings: membership,
            store: store,
            clock: SystemClock(),
            logger: logger
        )
        let (clients, newClients) = AsyncStream.makeStream(of: RemoteQuerierClient.self)
        try await withThrowingTaskGroup(of: Void.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                await withDiscardingTaskGroup { connections in
                    for await client in clients { connections.addTask { await client.run() } }
                }
            }
            group.addTask { await follow(beside: address) { newClients.yield($0) } }
            try await presence.run()
        }
    }

    private func follow(
        beside address: String,
        connect: @escaping (RemoteQuerierClient) -> Void
    ) async {
        var known: [String: QuerierPeers.Peer] = [:]
        var clients: [String: RemoteQuerierClient] = [:]
        var unreachable: Set<String> = []
        let job = PeriodicJob(every: membership.pollInterval, startsAtOnce: true, on: SystemClock())
        await job.run {
            // While the store is unavailable, the last list is used.
            guard let holders = try? await store.leaseHolders(Self.leasePrefix) else { return }
            for holder in Set(clients.keys).subtracting(holders) {
                clients.removeValue(forKey: holder)?.shutdown()
                known[holder] = nil
            }
            for holder in holders where clients[holder] == nil {
                guard let (name, client) = client(of: holder), name != address else { continue }
                clients[holder] = client
                known[holder] = QuerierPeers.Peer(name: name, client: client)
                connect(client)
            }
            peers.replace(Array(known.values), beside: address)
            unreachable = report(Array(known.values), except: unreachable)
        }
    }

    /// Creates the client for a peer; nil if the peer cannot be used.
    ///
    /// A peer cannot be used if it runs another build, because its results could differ. Nor can it be used if calling
    /// it would require TLS and this process has none.
    private func client(of holder: String) -> (name: String, RemoteQuerierClient)? {
        let fields = holder.split(separator: " ", maxSplits: 2).map(String.init)
        guard fields.count == 3, fields[2] == BuildInformation.summary else { return nil }
        return try? (
            fields[0], RemoteQuerierClient(address: fields[0], key: fields[1], settings: transport)
        )
    }

    /// Logs a warning for each unreachable querier, except for the queriers in `told`, which were logged before.
    ///
    /// - Returns: The names of all unreachable queriers.
    private func report(_ peers: [QuerierPeers.Peer], except told: Set<String>) -> Set<String> {
        var names: Set<String> = []
        for peer in peers {
            guard let cause = peer.client.unreachableCause else { continue }
            names.insert(peer.name)
            guard !told.contains(peer.name) else { continue }
            logger.warning(
                "another querier cannot be reached, and gets no parts of large queries (querier.rpcListen)",
                metadata: ["peer": "\(peer.name)", "error": "\(cause)"]
            )
        }
        return names
    }
}
