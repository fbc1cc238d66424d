internal import MetricsModel

/// Detects signs that the same requests are stored twice and so will be counted twice.
struct InputCheck {
    private var firstSeen: [Labels: (labels: Labels, life: Lifetime)] = [:]
    /// The edges (pairs of caller and callee) on which the caller reports successful requests, each mapped to the
    /// labels of the called workload.
    private var arrivals: [Labels: Labels] = [:]
    private var confirmedEdges: Set<Labels> = []
    private var calledByUnknown: Set<Labels> = []
    private var doublingLabel: String?

    /// The name prefixes of labels that describe the request itself, rather than the scrape that collected the series.
    private static let requestLabels = [
        "connection_", "destination_", "grpc_", "request_", "response_", "source_",
    ]

    var doubts: [String] {
        let doubled = doublingLabel.map {
            "The same requests seem to be collected twice, with different values of the label \($0), and count twice. "
                + "Scrape each proxy once, or set limits.acceptHaSamples and limits.haReplicaLabel."
        }
        let halved = arrivals.filter {
            !confirmedEdges.contains($0.key) && calledByUnknown.contains($0.value)
        }
        .values.min().map {
            "Requests to \($0.first(of: "workload")) may count twice: a caller reports them, and the workload reports "
                + "unknown callers instead. With mTLS (PeerAuthentication), it learns who calls."
        }
        return [doubled, halved].compactMap(\.self)
    }

    mutating func add(_ report: SeriesReport, _ labels: Labels, _ life: Lifetime) {
        let flow = report.flow
        if flow.reporter == "destination" { confirmedEdges.insert(report.edge) }
        guard life.lastValue > life.firstValue else { return }
        let callee: Labels = ["workload": flow.callee.name, "namespace": flow.callee.namespace]
        if flow.reporter == "destination", flow.caller.name.isEmpty {
            calledByUnknown.insert(callee)
        }
        if report.rank == 0, flow.outcome == .success { arrivals[report.edge] = callee }
        let key = flow.labels.setting("pod", to: labels.first(of: "pod", "instance"))
        guard let other = firstSeen.updateValue((labels, life), forKey: key),
            Self.areTwins(life, other.life)
        else { return }
        let names = (labels.pairs + other.labels.pairs).map(\.name).filter {
            labels.value(of: $0) != other.labels.value(of: $0)
        }
        if !names.contains(where: { Self.requestLabels.contains(where: $0.hasPrefix) }) {
            doublingLabel = names.first { $0 != "instance" } ?? names.first ?? doublingLabel
        }
    }

    /// Whether two series seem to be the same counter.
    ///
    /// Their last runs of samples must overlap, and their last values may differ by at most the counter's increase over
    /// two scrape intervals.
    private static func areTwins(_ one: Lifetime, _ other: Lifetime) -> Bool {
        guard let interval = one.interval, let run = one.runs.last,
            other.runs.last?.overlaps(run) == true
        else { return false }
        return one.lastValue >= 100
            && abs(one.lastValue - other.lastValue) <= 2 * one.firstRate * Double(interval)
    }
}
