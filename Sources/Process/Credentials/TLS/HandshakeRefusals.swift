internal import ClusterTransport
internal import CoreMetrics
internal import Logging
internal import Telemetry

/// Counts failed TLS handshakes, but logs only a few of them, because a refused client may try again and again.
final class HandshakeRefusals: Sendable {
    private let logger: Logger
    private let counters: [RefusedHandshake.Side: Counter]
    private let pace = LogPace()

    /// - Parameter port: The port whose handshakes are counted, which determines the name of the metric.
    init(_ port: TransportIdentity.Purpose, logger: Logger) {
        self.logger = logger
        counters = RefusedHandshake.Side.allCases.reduce(into: [:]) { counters, side in
            let counter = Counter(
                label: port == .rpc
                    ? "engram_rpc_tls_handshake_failures_total"
                    : "engram_http_tls_handshake_failures_total",
                help: port == .rpc
                    ? "Failed TLS handshakes, by the side that this process was on."
                    : "Failed TLS handshakes of HTTP clients; the side is always server.",
                dimensions: [("side", side.rawValue)]
            )
            counter.increment(by: 0)
            counters[side] = counter
        }
    }

    @Sendable func note(_ refused: RefusedHandshake) {
        counters[refused.side]?.increment()
        guard let silent = pace.next() else { return }
        logger.warning(
            "TLS handshake failed",
            metadata: [
                "side": "\(refused.side.rawValue)", "peer": "\(refused.peer)",
                "error": "\(refused.cause)", "not_logged_before": "\(silent)",
            ]
        )
    }
}
