internal import ClusterInterface
internal import Logging
internal import Machine
internal import MetricsModel
internal import OutgoingHTTP
internal import Ruling
internal import Scheduling
internal import ServiceLifecycle
internal import Synchronization

/// The Alertmanagers that one URL resolves to.
///
/// Each Alertmanager gets all alerts through its own queue, so a slow one does not delay the others.
final class AlertmanagerSet: AlertSink {
    private typealias Member = (server: FoundServer?, receiver: AlertReceiver)

    private struct State {
        /// The Alertmanagers; until the first address is known, a placeholder whose `server` is nil queues the alerts.
        var members: [Member]
        var isNameUnknown = false
    }

    let url: AlertReceiverURL
    private let getsToken: Bool
    private let requests: OutgoingRequests
    private let lookup: ServerLookup
    private let ledger: MemoryLedger
    private let clock = SystemClock()
    private let logger: Logger
    let metrics: DeliveryMetrics
    private let state: Mutex<State>

    init(
        _ url: AlertReceiverURL,
        getsToken: Bool,
        requests: OutgoingRequests,
        lookup: ServerLookup,
        ledger: MemoryLedger,
        logger: Logger
    ) {
        self.url = url
        self.getsToken = getsToken
        self.requests = requests
        self.lookup = lookup
        self.ledger = ledger
        var logger = logger
        logger[metadataKey: "alertmanager"] = "\(url)"
        self.logger = logger
        metrics = DeliveryMetrics(("alertmanager", "\(url)"))
        state = Mutex(
            State(members: [
                (nil, AlertReceiver(ledger: ledger, metrics: metrics, clock: clock, logger: logger))
            ])
        )
    }

    func send(_ alerts: [AlertNotification], of group: RuleGroupKey) {
        withReceivers { $0.send(alerts, of: group) }
    }

    func forget(_ groups: Set<RuleGroupKey>) { withReceivers { $0.forget(groups) } }

    func takeReceipts() -> [AlertReceipt] { [] }

    func deliveryError(of tenant: TenantID) -> String? {
        withReceivers { $0.deliveryError(of: tenant) }
    }

    /// Runs `body` with the current receivers under the lock, so that none is replaced during the call.
    private func withReceivers<Value: Sendable>(_ body: ([any AlertSink]) -> Value) -> Value {
        state.withLock { body($0.members.map(\.receiver)) }
    }

    /// - Parameter lookupInterval: The time between two lookups of the name.
    func run(by transport: AlertTransport, lookupInterval: Duration) async {
        await withDiscardingTaskGroup { tasks in
            var isFirst = true
            repeat {
                do {
                    for (server, receiver) in try await newMembers() {
                        let endpoint = AlertEndpoint(url: url, server: server, getsToken: getsToken)
                        tasks.addTask { await transport.serve(receiver, at: endpoint) }
                    }
                } catch  where isFirst {
                    // The first lookup has failed, so there is no address to send to. Make each delivery of the
                    // placeholder receiver fail with the lookup error, so that its alerts count as undelivered.
                    for (_, unknown) in state.withLock({ $0.members }) {
                        tasks.addTask { await unknown.run { _, _ in throw error } }
                    }
                } catch {
                    // The lookup has failed, so keep using the previous addresses.
                }
                isFirst = false
            } while (try? await cancelWhenGracefulShutdown {
                try await self.clock.sleep(lookupInterval)
            }) != nil
        }
    }

    /// Resolves the host name, and removes the Alertmanagers that are missing from the result.
    ///
    /// - Returns: The newly found Alertmanagers.
    private func newMembers() async throws -> [Member] {
        do {
            let found = try await cancelWhenGracefulShutdown { try await self.servers() }
            return state.withLock { state in
                state.isNameUnknown = false
                return replaceMembers(by: found, &state)
            }
        } catch {
            let wasUnknown = state.withLock { exchange(&$0.isNameUnknown, with: true) }
            if !wasUnknown, !(error is CancellationError) {
                logger.warning(
                    "Alertmanagers are not found by their name, the last addresses stay in use",
                    metadata: ["error": "\(error)"]
                )
            }
            throw error
        }
    }

    /// Returns the servers that the host name resolves to.
    ///
    /// If requests go through a proxy, the server is identified by its host name instead of an IP address. The proxy
    /// may accept only names, or it may be the only machine that can resolve the name.
    private func servers() async throws -> [FoundServer] {
        let byName = FoundServer(host: url.host, port: url.port)
        guard url.lookup == .addresses, isProxied(byName) else {
            return try await lookup.servers(of: url)
        }
        do {
            let direct = try await lookup.servers(of: url).filter { !isProxied($0) }
            return direct.isEmpty ? [byName] : direct
        } catch is LookupFailure {
            let known = state.withLock { $0.members.compactMap(\.server) }
            return known.isEmpty ? [byName] : known
        }
    }

    private func isProxied(_ server: FoundServer) -> Bool {
        guard let origin = ServerURL(url.origin) else { return false }
        do {
            return try ProxyVariables(requests.environment).proxy(
                for: origin,
                address: server.address
            ) != nil
        } catch {
            // If the proxy setting is invalid, act as if a proxy is used, so that each request fails with an error
            // about the setting.
            return true
        }
    }

    private func replaceMembers(by found: [FoundServer], _ state: inout State) -> [Member] {
        func stays(_ member: Member) -> Bool { member.server.map(found.contains) ?? false }
        let gone = state.members.filter { !stays($0) }.map(\.receiver)
        for receiver in gone { receiver.leave() }
        // An Alertmanager may have changed its address, in which case its queued alerts must not be lost. Each new
        // receiver therefore inherits the longest queue among the removed receivers.
        let former = gone.max { $0.count < $1.count }
        var known = Set(state.members.compactMap(\.server))
        let new = found.filter { known.insert($0).inserted }.map { server -> Member in
            var logger = logger
            logger[metadataKey: "address"] = "\(server.address ?? server.host)"
            return (
                server,
                AlertReceiver(
                    replacing: former,
                    ledger: ledger,
                    metrics: metrics,
                    clock: clock,
                    logger: logger
                )
            )
        }
        state.members = state.members.filter(stays) + new
        return new
    }
}
