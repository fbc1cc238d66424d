internal import MetricsModel

/// One family of metrics about requests.
///
/// Kinds are never added up, because they may count the same requests.
package enum MetricKind: Sendable, Equatable {
    case istio
    /// The rates that the recording rules in `deploy/rules/istio.yml` produce.
    case recordedRates
    /// The sums of counters that the recording rules of Istio's federation guide produce.
    case federatedSums
    /// Metrics derived from tracing spans; the value is the name of their counter metric.
    case spans(String)
    case httpServers
    case serviceGraph

    /// The label with which a selector chooses the kind.
    static let label = "kind"

    package init?(id: String) {
        let named: [MetricKind] = [
            .istio, .recordedRates, .federatedSums, .httpServers, .serviceGraph,
        ]
        if let kind = named.first(where: { $0.id == id }) {
            self = kind
        } else if Self.spanPrefix(of: id) != nil {
            self = .spans(id)
        } else {
            return nil
        }
    }

    var id: String { names.id }

    var title: String { names.title }

    var isOfIstio: Bool { [.istio, .recordedRates, .federatedSums].contains(self) }

    var hasCallers: Bool { isOfIstio || self == .serviceGraph }

    /// A caveat to show with numbers that come from this kind of metrics.
    var remark: String? {
        let sampled =
            "From spans: if they are sampled, the rates are too low, and with tail sampling the failures too high."
        return switch self {
        case .istio, .federatedSums, .httpServers: nil
        case .recordedRates:
            "These numbers come from recorded rates, which miss the first requests of each series. "
                + "Their durations have no caller and no cluster."
        case .spans: sampled + " Only server and consumer spans count."
        case .serviceGraph: sampled
        }
    }

    /// The stored metrics from which a measure is counted.
    ///
    /// If several of them report the same requests, the first in the list is used.
    func metrics(of measure: Measure) -> [StoredMetric] {
        isOfIstio ? istioMetrics(of: measure) : telemetryMetrics(of: measure)
    }

    /// Describes the flow that a series counts; nil if the series does not contribute to the measure.
    func report(of labels: Labels, for measure: Measure) -> SeriesReport? {
        guard var report = isOfIstio ? istioReport(labels, measure) : telemetryReport(labels) else {
            return nil
        }
        guard measure == .attempts else { return report }
        report.flow.pod = labels.first(
            of: "pod",
            "pod_name",
            "kubernetes_pod_name",
            "k8s_pod_name",
            "k8s.pod.name",
            "instance"
        )
        report.flow.node = labels.first(
            of: "node",
            "kubernetes_node",
            "k8s_node_name",
            "k8s.node.name"
        )
        return report
    }

    /// Translates matchers on flow labels into selectors that together match each underlying stored series once.
    func storedMatchers(for matchers: [LabelMatcher]) throws -> [[LabelMatcher]] {
        // Skip matchers that accept an empty value or one of `unlistedHosts`. A flow with such a value may come from a
        // series whose stored label is `unknown`, and the matcher would not select that series.
        let usable = matchers.filter {
            !$0.matchesEmpty && !Self.unlistedHosts.contains(where: $0.matches)
        }
        var scope: [LabelMatcher] = []
        if isOfIstio, let names = usable.first(where: { $0.name == "namespace" })?.literals,
            names.joined().allSatisfy({ $0.isLetter || $0.isNumber || $0 == "-" })
        {
            let pattern = (names + ["unknown", ""]).joined(separator: "|")
            scope = [
                try LabelMatcher(
                    name: "destination_workload_namespace",
                    operation: .matches,
                    value: pattern
                )
            ]
        }
        for (label, names) in storedLabels {
            guard let matcher = usable.first(where: { $0.name == label }) else { continue }
            return try names.indices.map { index in
                [
                    try LabelMatcher(
                        name: names[index],
                        operation: matcher.operation,
                        value: matcher.value
                    )
                ]
                    + names[..<index].map { LabelMatcher(name: $0, equals: "") } + scope
            }
        }
        return [scope]
    }

    /// Maps flow labels to the stored labels that they come from; the first stored label that a series has is used.
    private var storedLabels: [(String, [String])] {
        switch self {
        case .istio, .recordedRates, .federatedSums:
            [
                ("workload", ["destination_workload", "destination_canonical_service"]),
                ("caller", ["source_workload", "source_canonical_service"]),
            ]
        case .spans: [("workload", ["service_name", "service.name", "service"])]
        case .httpServers: []
        case .serviceGraph: [("workload", ["server"]), ("caller", ["client"])]
        }
    }

    private var names: (id: String, title: String) {
        switch self {
        case .istio: ("istio", "Istio")
        case .recordedRates: ("recorded", "Recordings of Istio")
        case .federatedSums: ("federated", "Federated sums of Istio")
        case .spans(let counter): (counter, "Spans: \(counter)")
        case .httpServers: ("http", "HTTP servers")
        case .serviceGraph: ("graph", "Service graph")
        }
    }
}
