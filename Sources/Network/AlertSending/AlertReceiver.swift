internal import Logging
internal import QueryClient

/// One server that takes alerts, and what waits for it.
protocol AlertReceiver: AnyObject, Sendable {
    var endpoint: AlertEndpoint { get }
    /// Where it is, for logs; without secrets.
    var metadata: Logger.Metadata { get }
    /// Whether nothing is to be sent to it any more.
    var isGone: Bool { get }

    /// Sends the alerts that have waited longest.
    ///
    /// - Returns: Their number; nil if none wait.
    /// - Throws: If the server has not taken them. They wait on.
    func sendNext(by client: OutgoingRequests.Client) async throws -> Int?
}
