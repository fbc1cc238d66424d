internal import MetricsModel

/// Requests with the same caller, callee and response; a field is empty if it is unknown.
struct Flow: Sendable {
    enum Outcome: String {
        case success
        /// An invalid request from the client, such as one answered with 4xx; it counts as a success, not as a failure.
        case clientError = "client_error"
        case failure
    }

    /// The caller or the callee of a request.
    struct End: Sendable {
        var name = ""
        var namespace = ""
        var cluster = ""
        /// The application name, which all versions of a workload share.
        var app = ""
    }

    var caller = End()
    var callee = End()
    var version = ""
    /// The host that the caller has addressed.
    var host = ""
    /// The name of the tracing span or, for a count of bytes, their direction (`sent` or `received`).
    var operation = ""
    var response = ResponseCode("")
    var outcome = Outcome.success
    /// The kind of proxy that reported the counted requests, such as Istio's `source` or `destination`.
    var reporter = ""
    /// The pod that answered; this and `node` are set only in flows of ``Measure/attempts``.
    var pod = ""
    var node = ""

    private static let fields:
        [(name: String, path: any WritableKeyPath<Flow, String> & Sendable)] = [
            ("app", \Flow.callee.app), ("caller", \Flow.caller.name),
            ("caller_app", \Flow.caller.app),
            ("caller_cluster", \Flow.caller.cluster), ("caller_namespace", \Flow.caller.namespace),
            ("cluster", \Flow.callee.cluster), ("code", \Flow.response.text), ("host", \Flow.host),
            ("namespace", \Flow.callee.namespace), ("node", \Flow.node),
            ("operation", \Flow.operation),
            ("pod", \Flow.pod), ("reporter", \Flow.reporter), ("version", \Flow.version),
            ("workload", \Flow.callee.name),
        ]

    static let labelNames = fields.map(\.name) + ["outcome"]

    init() {}

    init(_ labels: Labels) {
        for (name, path) in Self.fields { self[keyPath: path] = labels.first(of: name) }
        outcome = Outcome(rawValue: labels.first(of: "outcome")) ?? .success
    }

    var labels: Labels {
        Labels(
            Self.fields.map { ($0.name, self[keyPath: $0.path]) } + [("outcome", outcome.rawValue)]
        )
    }
}

extension Labels {
    /// Returns the value of the first label in `names` that is set and is not `unknown`; empty if there is no such
    /// label.
    func first(of names: String...) -> String {
        for name in names {
            if let value = value(of: name), value != "unknown" { return value }
        }
        return ""
    }
}
