internal import JSONCoding
internal import Logging
internal import QueryClient
internal import Ruling
internal import Synchronization

/// One Alertmanager at one address, and the alerts that it has not taken yet.
package final class Alertmanager: AlertReceiver {
    private struct State {
        var queue: AlertQueue
        /// What is being sent now.
        var current: AlertQueue.Batch?
    }

    let server: FoundServer
    private let url: AlertReceiverURL
    private let credentials: AlertCredentials
    private let logger: Logger
    private let state: Mutex<State>
    private let gone = Atomic(false)

    /// - Parameter queue: What waits for it already.
    init(
        _ server: FoundServer,
        of url: AlertReceiverURL,
        _ credentials: AlertCredentials,
        queue: AlertQueue,
        logger: Logger
    ) {
        self.server = server
        self.url = url
        self.credentials = credentials
        self.logger = logger
        state = Mutex(State(queue: queue))
    }

    /// Everything that it has not taken yet.
    var waiting: AlertQueue {
        state.withLock { state in
            var queue = state.queue
            if let current = state.current { queue.putBack(current) }
            return queue
        }
    }

    var isGone: Bool { gone.load(ordering: .relaxed) }

    /// Ends its delivery.
    func leave() { gone.store(true, ordering: .relaxed) }

    var endpoint: AlertEndpoint { AlertEndpoint(url: url, server: server, path: "/api/v2/alerts") }

    var metadata: Logger.Metadata {
        ["alertmanager": "\(url)", "address": "\(server.address ?? server.host)"]
    }

    func add(_ alerts: [AlertNotification], of tenant: String) {
        state.withLock { $0.queue.add(alerts, of: tenant) }
    }

    func sendNext(by client: OutgoingRequests.Client) async throws -> Int? {
        let next = state.withLock { state in
            state.current = state.queue.takeBatch()
            return state.current
        }
        guard let batch = next else { return nil }
        credentials.refresh()
        let request = AlertRequest(
            endpoint: endpoint,
            tenant: batch.tenant,
            content: .array(batch.alerts.map(Self.json))
        )
        do {
            try await request.send(by: client, credentials, token: credentials.token)
        } catch let error as AlertsRefused where error.isFinal {
            // An alert that it does not understand would block all others.
            logger.error(
                "Alertmanager refuses alerts",
                metadata: metadata.merging(["error": "\(error)"]) { $1 }
            )
        } catch {
            state.withLock { state in
                state.queue.putBack(batch)
                state.current = nil
            }
            throw error
        }
        state.withLock { $0.current = nil }
        return batch.alerts.count
    }

    /// An alert in the form of Alertmanager's API.
    private static func json(_ alert: AlertNotification) -> JSON {
        [
            "annotations": alert.annotations,
            "endsAt": AlertText.time(alert.endsAt),
            "generatorURL": alert.generatorURL,
            "labels": alert.labels,
            "startsAt": AlertText.time(alert.startsAt),
        ]
    }
}
