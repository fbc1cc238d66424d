internal import MetricsModel

/// The requests from one workload to another that end in the same way.
struct DemoFlow: Sendable {
    let source: DemoWorkload
    let destination: DemoWorkload
    var outcome = Outcome.http(200)
    /// Requests a second on the average of a day; for TCP, queries.
    let rate: Double
    /// The same during the incident; nil if it does not change.
    var incidentRate: Double?
    /// The median duration in milliseconds.
    var duration = 1.0
    /// The share of requests that wait for the failing workload during the incident.
    var delayedShare = 0.0
    /// The median size of a response in bytes.
    var responseSize = 200.0

    /// The labels of its series, once for each proxy that reports it.
    var reports: [Labels] {
        let arrives = destination.externalHost == nil && outcome != .noConnection
        let common =
            source.labels(as: "source") + destination.labels(as: "destination")
            + destination.serviceLabels(for: source) + outcome.labels
        let proxies = [("source", source, "unknown"), ("destination", destination, "mutual_tls")]
        return proxies.prefix(arrives ? 2 : 1).map { reporter, workload, policy in
            Labels(
                common + workload.scrapeLabels
                    + [("reporter", reporter), ("connection_security_policy", policy)]
            )
        }
    }

    enum Outcome: Equatable {
        case http(Int)
        case grpc(status: Int)
        /// The proxy of the caller cannot connect, so the destination sees nothing.
        case noConnection
        case tcp

        fileprivate var labels: [(String, String)] {
            let (name, flags, code) = ("request_protocol", "response_flags", "response_code")
            return switch self {
            case .http(let status): [(name, "http"), (flags, "-"), (code, "\(status)")]
            case .grpc(let status):
                [
                    (name, "grpc"), (flags, "-"), (code, "200"),
                    ("grpc_response_status", "\(status)"),
                ]
            case .noConnection: [(name, "http"), (flags, "UF"), (code, "503")]
            case .tcp: [(name, "tcp"), (flags, "-")]
            }
        }
    }
}
