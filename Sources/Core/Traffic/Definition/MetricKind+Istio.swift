internal import MetricsModel

extension MetricKind {
    /// Envoy's names for all hosts that the mesh does not know.
    static let unlistedHosts = ["PassthroughCluster", "BlackHoleCluster"]

    /// The values of Istio's `reporter` label, in order of preference.
    ///
    /// The source proxy comes first for two reasons: it sees requests that never reach the destination, and it reports
    /// only the last result of a retried request.
    private static let reporters = ["source", "waypoint", "destination"]

    func istioMetrics(of measure: Measure) -> [StoredMetric] {
        let raw = Self.proxyMetrics(of: measure)
        guard self != .istio else { return raw }
        guard measure != .attempts else { return [] }
        return raw.map { metric in
            let stem =
                metric.name.hasSuffix("_total") ? String(metric.name.dropLast(6)) : metric.name
            return StoredMetric(
                name: self == .recordedRates
                    ? "workload:\(stem):rate5m" : "workload:\(metric.name)",
                form: self == .recordedRates ? .rate : .sumOfCounters,
                unit: metric.unit,
                operation: metric.operation
            )
        }
    }

    func istioReport(_ labels: Labels, _ measure: Measure) -> SeriesReport? {
        var flow = Self.flow(labels)
        let rank = Self.reporters.firstIndex(of: flow.reporter) ?? 2
        switch measure {
        case .attempts: guard rank == 2 else { return nil }
        case .failedConnections:
            guard flow.response.neverArrived || labels.name.hasSuffix("_failed_total") else {
                return nil
            }
            flow.outcome = .failure
        default: break
        }
        let caller = [
            ("a", flow.caller.name), ("b", flow.caller.namespace), ("c", flow.caller.cluster),
        ]
        // The edge (the pair of caller and callee) omits the host if the callee is a workload, because a destination
        // proxy reports only the first of the workload's hosts.
        var report = SeriesReport(
            flow: flow,
            edge: Labels(caller + [("d", flow.callee.name), ("e", flow.callee.namespace)]),
            rank: rank
        )
        let edgeOfHost = Labels(caller + [("host", flow.host)])
        if flow.callee.name.isEmpty {
            report.edge =
                flow.response.neverArrived ? edgeOfHost.setting("lost", to: "1") : edgeOfHost
            report.rank += Self.reporters.count
        } else if rank == 2 {
            report.aliases = [edgeOfHost]
        } else {
            report.aliases = [report.edge.setting("c", to: "")]
        }
        if measure == .requests { report.doubt = Self.doubt(flow, labels) }
        return report
    }

    private static func proxyMetrics(of measure: Measure) -> [StoredMetric] {
        switch measure {
        case .requests, .attempts: [StoredMetric(name: "istio_requests_total")]
        case .connections: [StoredMetric(name: "istio_tcp_connections_opened_total")]
        case .failedConnections:
            // The `closed` counter comes first, and so is preferred, because ztunnel sets `response_flags` only when it
            // closes a connection.
            ["closed", "failed", "opened"].map {
                StoredMetric(name: "istio_tcp_connections_\($0)_total")
            }
        case .tcpBytes:
            ["sent", "received"].map {
                StoredMetric(name: "istio_tcp_\($0)_bytes_total", operation: $0)
            }
        case .durations, .durationSum:
            StoredMetric.histogram("istio_request_duration_milliseconds", unit: 1000, for: measure)
        case .requestSizes: StoredMetric.histogram("istio_request_bytes", for: measure)
        case .responseSizes: StoredMetric.histogram("istio_response_bytes", for: measure)
        }
    }

    private static func flow(_ labels: Labels) -> Flow {
        var flow = Flow()
        (flow.caller, flow.callee) = (end("source", labels), end("destination", labels))
        let service = labels.first(of: "destination_service_name")
        if flow.callee.name.isEmpty, unlistedHosts.contains(service) { flow.callee.name = service }
        flow.host = labels.first(of: "destination_service", "destination_service_name")
        flow.version = labels.first(of: "destination_canonical_revision")
        if ["", "latest"].contains(flow.version) {
            flow.version = labels.first(of: "destination_version")
        }
        flow.reporter = labels.first(of: "reporter")
        flow.response = ResponseCode(
            code: labels.first(of: "response_code"),
            status: labels.first(of: "grpc_response_status"),
            flags: labels.first(of: "response_flags")
        )
        flow.outcome = flow.response.outcome
        return flow
    }

    private static func end(_ side: String, _ labels: Labels) -> Flow.End {
        // Some users drop the workload label to reduce the number of series. The canonical service then serves as the
        // name.
        let name =
            labels.value(of: side + "_workload") ?? labels.first(of: side + "_canonical_service")
        guard !name.isEmpty, name != "unknown" else { return Flow.End() }
        return Flow.End(
            name: name,
            namespace: labels.first(of: side + "_workload_namespace", side + "_service_namespace"),
            cluster: labels.first(of: side + "_cluster"),
            app: labels.first(of: side + "_app", side + "_canonical_service")
        )
    }

    private static func doubt(_ flow: Flow, _ labels: Labels) -> String? {
        let advice =
            "Keep it in metric_relabel_configs, and in the tagOverrides of Istio's Telemetry."
        if labels.value(of: "response_code") == nil {
            return "Some series lack the label response_code, so their failures cannot be seen. "
                + advice
        }
        if labels.first(of: "request_protocol") == "grpc", flow.response.text == "200" {
            return
                "Some series of gRPC lack the label grpc_response_status, so their failures cannot be seen. "
                + advice
        }
        return flow.reporter.isEmpty
            ? "Some series lack the label reporter, so their requests may count twice. " + advice
            : nil
    }
}
