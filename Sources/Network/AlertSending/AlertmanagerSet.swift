internal import CoreMetrics
internal import Logging
internal import Machine
internal import QueryClient
internal import Ruling
internal import ServiceLifecycle
internal import Synchronization

/// The Alertmanagers behind one URL.
///
/// Each of their addresses gets all alerts, at its own pace.
final class AlertmanagerSet: Sendable {
    private struct State {
        var members: [Alertmanager] = []
        /// What waits while no address is known.
        var unsent = AlertQueue()
        var isNameUnknown = false
    }

    private let url: AlertReceiverURL
    private let credentials: AlertCredentials
    private let requests: OutgoingRequests
    private let lookup: ServerLookup
    private let lookupInterval: Duration
    private let logger: Logger
    let delivery: AlertDelivery
    private let waiting: Gauge
    private let state = Mutex(State())

    /// - Parameter lookupInterval: The time between two lookups of the name.
    init(
        _ url: AlertReceiverURL,
        _ credentials: AlertCredentials,
        requests: OutgoingRequests,
        lookup: ServerLookup,
        lookupInterval: Duration,
        logger: Logger
    ) {
        self.url = url
        self.credentials = credentials
        self.requests = requests
        self.lookup = lookup
        self.lookupInterval = lookupInterval
        self.logger = logger
        let name = ("alertmanager", "\(url)")
        delivery = AlertDelivery(name, requests: requests, logger: logger)
        waiting = AlertDelivery.waitingGauge(name)
    }

    func add(_ alerts: [AlertNotification], of tenant: String) {
        state.withLock { state in
            for member in state.members { member.add(alerts, of: tenant) }
            if state.members.isEmpty { state.unsent.add(alerts, of: tenant) }
        }
    }

    func run() async {
        await withDiscardingTaskGroup { tasks in
            var nextLookup = ContinuousClock.now
            while !Task.isShuttingDownGracefully, !Task.isCancelled {
                if ContinuousClock.now >= nextLookup {
                    for member in await newMembers() {
                        tasks.addTask { await self.delivery.run(member) }
                    }
                    nextLookup = ContinuousClock.now + lookupInterval
                }
                waiting.record(waitingCount)
                // Without an address no request is made that could fail.
                let isStuck = state.withLock { $0.isNameUnknown && $0.unsent.count > 0 }
                delivery.note(self, failingSince: isStuck ? SystemClock.now() : nil)
                await AlertDelivery.pause(.milliseconds(250))
            }
        }
        waiting.record(waitingCount)
    }

    private var waitingCount: Int {
        state.withLock { state in
            state.members.reduce(state.unsent.count) { $0 + $1.waiting.count }
        }
    }

    /// Looks the name up, and dismisses Alertmanagers that are no longer behind it.
    ///
    /// - Returns: Those that are new.
    private func newMembers() async -> [Alertmanager] {
        do {
            let found = try await cancelWhenGracefulShutdown { try await self.servers() }
            return state.withLock { state in
                state.isNameUnknown = false
                return replaceMembers(by: found, &state)
            }
        } catch {
            let wasUnknown = state.withLock { state in
                defer { state.isNameUnknown = true }
                return state.isNameUnknown
            }
            if !wasUnknown, !(error is CancellationError) {
                logger.warning(
                    "Alertmanagers are not found by their name, the last addresses stay in use",
                    metadata: ["alertmanager": "\(url)", "error": "\(error)"]
                )
            }
            return []
        }
    }

    /// The servers behind the name.
    ///
    /// A proxy gets the name instead of an address: it may allow only names, and may be the only one to know them.
    private func servers() async throws -> [FoundServer] {
        let byName = FoundServer(host: url.host, port: url.port)
        guard url.lookup == .addresses, isProxied(byName) else {
            return try await lookup.servers(of: url)
        }
        do {
            let direct = try await lookup.servers(of: url).filter { !isProxied($0) }
            return direct.isEmpty ? [byName] : direct
        } catch is LookupFailure {
            let known = state.withLock { $0.members.map(\.server) }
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
            // Each request fails and says that the proxy is invalid.
            return true
        }
    }

    private func replaceMembers(by found: [FoundServer], _ state: inout State) -> [Alertmanager] {
        let gone = state.members.filter { !found.contains($0.server) }
        let known = Set(state.members.map(\.server))
        // An Alertmanager that comes back with another address gets what waited for it.
        let queue = gone.map(\.waiting).max { $0.count < $1.count } ?? state.unsent
        for member in gone { member.leave() }
        let new = Set(found).subtracting(known).map { server in
            Alertmanager(server, of: url, credentials, queue: queue, logger: logger)
        }
        state.members.removeAll(where: \.isGone)
        state.members += new
        state.unsent = AlertQueue()
        return new
    }
}
